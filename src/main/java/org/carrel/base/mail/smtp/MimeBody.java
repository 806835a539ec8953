package org.carrel.base.mail.smtp;

import jakarta.activation.DataHandler;
import jakarta.activation.DataSource;
import jakarta.mail.MessagingException;
import jakarta.mail.internet.MimeBodyPart;
import jakarta.mail.internet.MimeMultipart;
import jakarta.mail.internet.MimePart;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.carrel.base.mail.Mail;

/// Arranges an email as `mixed(alternative(text, related(html, images)), attachments)`, following RFC 2046 and
/// RFC 2387. A level with only one part is left out.
final class MimeBody {
    private static final String UTF_8 = StandardCharsets.UTF_8.name();

    private MimeBody() {}

    static void fill(MimePart message, Mail mail) throws MessagingException {
        MimePart body = addFiles(message, "mixed", mail.attachments(), MimePart.ATTACHMENT);
        if (mail.html().isEmpty()) {
            body.setText(mail.text(), UTF_8);
            return;
        }
        if (!mail.text().isEmpty()) body = addAlternative(body, mail.text());
        addFiles(body, "related", mail.images(), MimePart.INLINE)
                .setText(mail.html().get(), UTF_8, "html");
    }

    /// @return the empty part that mail programs prefer to the text
    private static MimePart addAlternative(MimePart parent, String text) throws MessagingException {
        MimeBodyPart plain = new MimeBodyPart();
        plain.setText(text, UTF_8);
        MimeBodyPart preferred = new MimeBodyPart();
        parent.setContent(new MimeMultipart("alternative", plain, preferred));
        return preferred;
    }

    /// @return the empty part that precedes the files
    private static MimePart addFiles(MimePart parent, String subtype, List<Mail.Part> files, String disposition)
            throws MessagingException {
        if (files.isEmpty()) return parent;
        MimeBodyPart first = new MimeBodyPart();
        MimeMultipart all = new MimeMultipart(subtype, first);
        for (Mail.Part file : files) {
            MimeBodyPart part = new MimeBodyPart();
            part.setDataHandler(new DataHandler(new FileSource(file)));
            part.setDisposition(disposition);
            part.setFileName(file.name());
            // Any other encoding would change the line endings of a text file.
            part.setHeader("Content-Transfer-Encoding", "base64");
            if (disposition.equals(MimePart.INLINE)) part.setContentID("<" + file.name() + ">");
            all.addBodyPart(part);
        }
        parent.setContent(all);
        return first;
    }

    private record FileSource(Mail.Part file) implements DataSource {
        @Override
        public InputStream getInputStream() throws IOException {
            return file.content().open();
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            throw new IOException("a part of an email is read-only");
        }

        /// The type `message` must not be encoded as Base64 (RFC 2046, section 5.2.1).
        @Override
        public String getContentType() {
            String type = URLConnection.guessContentTypeFromName(file.name());
            return type == null || type.startsWith("message/") ? "application/octet-stream" : type;
        }

        @Override
        public String getName() {
            return file.name();
        }
    }
}
