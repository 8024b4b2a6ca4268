namespace AkkaKv.Network.Tls;

/// <summary>
/// Supplies TLS certificate and key files, either from the disk or from contents read earlier. Its functions throw the same exceptions as file operations.
/// </summary>
/// <param name="ReadText">Returns the text of a file.</param>
/// <param name="List">Lists the files in the directory of trusted CA certificates.</param>
public sealed record TlsFiles(Func<string, string> ReadText, Func<string, IEnumerable<string>> List);
