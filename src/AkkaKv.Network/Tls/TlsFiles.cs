namespace AkkaKv.Network.Tls;

/// <summary>
/// Supplies TLS certificate and key files, either from the disk or from contents read earlier. Its functions throw the same exceptions as file operations.
/// </summary>
/// <param name="ReadText">Returns the text of a file.</param>
/// <param name="List">Lists the files in the directory of trusted CA certificates.</param>
public sealed record TlsFiles(Func<string, string> ReadText, Func<string, IEnumerable<string>> List)
{
    /// <summary>Reads from the real file system.</summary>
    /// <param name="foundPipe">Called for each file that is a pipe.</param>
    public static TlsFiles OnDisk(Action foundPipe)
    {
        return new TlsFiles(Read, Directory.EnumerateFiles);

        string Read(string path)
        {
            using var file = File.OpenText(path);
            if (!file.BaseStream.CanSeek)
            {
                foundPipe();
            }

            return file.ReadToEnd();
        }
    }
}
