#* @apiTitle Geyser API

model <- lm(waiting ~ eruptions, faithful)

#* Predict the minutes until the next eruption
#* @param minutes:double The length of the last eruption
#* @serializer unboxedJSON
#* @get /wait
function(minutes = 3) {
  list(wait = round(unname(predict(model, data.frame(eruptions = as.numeric(minutes))))))
}
