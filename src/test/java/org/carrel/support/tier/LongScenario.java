package org.carrel.support.tier;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/// A test that runs only with `./carrel test --long NAME`. The scenarios are in `src/test/runner/scenarios.sh`.
@Tag("long")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(LongScenario.Condition.class)
public @interface LongScenario {
    /// The name of the scenario.
    String value();

    /// The methods of one class can belong to different scenarios, and each scenario sets only its own parameters.
    final class Condition implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return AnnotationSupport.findAnnotation(context.getElement(), LongScenario.class)
                    .map(LongScenario::value)
                    .filter(name -> !name.equals(System.getProperty("carrel.scenario")))
                    .map(name -> ConditionEvaluationResult.disabled("runs only with ./carrel test --long " + name))
                    .orElse(ConditionEvaluationResult.enabled("its scenario is running"));
        }
    }
}
