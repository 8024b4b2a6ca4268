using System.Text;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Cluster.Machines;

/// <summary>The file with a machine's <see cref="AddressBook"/>. It exists once a machine of the cluster has changed its address.</summary>
/// <param name="disk">The disk that holds the file.</param>
/// <param name="directory">The process's directory.</param>
public sealed class AddressBookFile(IDisk disk, string directory)
{
    private readonly StateFile _file = new(disk, directory, "addresses");

    /// <summary>Reads the book; an empty one if there is no file.</summary>
    /// <exception cref="FormatException">The file is damaged.</exception>
    public AddressBook Read() => _file.Read() is not { } bytes ? new AddressBook()
        : AddressBook.Parse(Encoding.Latin1.GetString(bytes)) is { IsEmpty: false } book ? book
        : throw new FormatException($"{_file.FilePath} is damaged: remove it, and start with --advertise and, if there are other machines, --join");

    /// <summary>Durably replaces the file with an <see cref="AddressBook.Text"/>. Throws what <see cref="IDisk"/> throws.</summary>
    public void Write(string text) => _file.Write(Encoding.ASCII.GetBytes(text));
}
