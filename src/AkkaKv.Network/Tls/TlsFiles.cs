namespace AkkaKv.Network.Tls;

/// <summary>The source of certificates and keys: the disk, or contents that have been read from it. Both functions throw as file operations do.</summary>
/// <param name="ReadText">Returns the text of a file.</param>
/// <param name="List">Returns the files of the authorities' directory.</param>
public sealed record TlsFiles(Func<string, string> ReadText, Func<string, IEnumerable<string>> List);
