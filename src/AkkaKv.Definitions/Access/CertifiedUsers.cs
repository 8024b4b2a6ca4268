namespace AkkaKv.Definitions.Access;

/// <summary>Finds the first enabled user named in a client's certificate, or describes the refusal for ACL LOG.</summary>
internal static class CertifiedUsers
{
    public static AclUser? Find(AccessControl access, IReadOnlyList<string> names) =>
        names.Select(name => access.Find(AclFile.AsBytes(name))).FirstOrDefault(user => user is { IsEnabled: true });

    public static AclLogEntry Refusal(IReadOnlyList<string> names) =>
        new(AclDenialReason.Certificate, AclRequestOrigin.TopLevel, "", AclFile.AsBytes(names[^1]));
}
