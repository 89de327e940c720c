package carousel.satellite.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.satellite.link.LinkSecurity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;

/** Validates the join secret or certificates of a satellite for {@code carousel check}. */
public final class CredentialsValidator implements SectionValidator {
    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        try {
            LinkSecurity.of(configuration, LinkSecurity.Role.SATELLITE);
            return List.of();
        } catch (IOException | GeneralSecurityException e) {
            return List.of("satellites: no parent can connect to this satellite: " + e.getMessage());
        }
    }
}
