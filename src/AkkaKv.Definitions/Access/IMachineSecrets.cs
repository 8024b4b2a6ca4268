namespace AkkaKv.Definitions.Access;

/// <summary>The secrets in the directory of a machine of <c>akkakv start</c>, as a member may change them. Safe from any thread.</summary>
public interface IMachineSecrets
{
    /// <summary>Begins a change without waiting for the disk. The caller asks again until the report shows it.</summary>
    /// <param name="request">A <c>SecretRequest</c> in Base64.</param>
    /// <returns>A <c>SecretReport</c> in Base64, which has no secret; null if the request is malformed.</returns>
    string? Answer(string request);
}
