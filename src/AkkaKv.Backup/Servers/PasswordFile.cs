using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Backup.Servers;

/// <summary>A password file that is read again for each login, because the password may be rotated while the tool runs.</summary>
/// <param name="disk">The disk that holds the password file.</param>
/// <param name="path">The path of the password file.</param>
/// <param name="first">The password that the file held at startup.</param>
internal sealed class PasswordFile(IDisk disk, string path, string first)
{
    private readonly SecretFile _file = new("", path);
    private CurrentAndPreviousSecret _last = new(first);

    /// <summary>
    /// Rereads the current password from the password file and the previous one from <c>FILE.previous</c>. If that fails, returns the passwords that were last
    /// read.
    /// </summary>
    public CurrentAndPreviousSecret Read()
    {
        if (HasContent() && _file.TryRead(FileGroupReadResult.Read(disk, _file.Paths), out var passwords) is null)
        {
            _last = passwords;
        }

        return _last;
    }

    /// <summary>Whether the password file has a non-zero length. A pipe has no length, and reading a pipe again may block.</summary>
    private bool HasContent()
    {
        try
        {
            return disk.GetStatus(disk.ResolveLinks(path)) is { Length: > 0 };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
