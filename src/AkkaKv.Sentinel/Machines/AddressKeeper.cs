using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Machines;

/// <summary>Learns the other machines' new addresses from their messages, and stores them.</summary>
internal sealed class AddressKeeper(NodeSettings settings, MachineServices machine, ILog log)
{
    private readonly AddressBook _book = settings.Cluster.Addresses;
    private readonly AddressBookFile _file = new(machine.Disk, settings.StateDirectory);
    private volatile string _stored = settings.Cluster.Addresses.Text;
    private volatile bool _isWriting;

    /// <summary>Takes another machine's book. Returns why this machine must end, or null.</summary>
    public string? Take(string text)
    {
        if (text == _book.Text || AddressBook.Parse(text) is not { } theirs)
        {
            return null;
        }

        // Two processes with one identity would each count as the same member of a quorum.
        var name = settings.Cluster.ReachableHost;
        if (theirs.IsNewerThan(_book, name) && theirs.Resolve(name) != _book.Resolve(name))
        {
            return $"This machine has since been started at {theirs.Resolve(name)}, so this directory is an old copy. "
                + "Move it aside, and join with an empty one.";
        }

        _book.Merge(theirs, name);
        Store();
        return null;
    }

    /// <summary>Writes the book if it has changed. Call it every second, which repeats a failed write.</summary>
    public void Store()
    {
        var text = _book.Text;
        if (_isWriting || text == _stored)
        {
            return;
        }

        _isWriting = true;
        machine.Workers.Run(() =>
        {
            try
            {
                _file.Write(text);
                _stored = text;
                log.Info("Machines that have changed their addresses: {0}", Describe(text));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The addresses are in use all the same, and the other files report a failing disk.
            }

            _isWriting = false;
        });
    }

    /// <summary>Waits for a running write, because the file is read again next.</summary>
    public void Close() => machine.Workers.WaitUntil(() => !_isWriting, Timeout.InfiniteTimeSpan);

    private static string Describe(string text) => string.Join(
        ", ", text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')).Select(words => $"{words[0]} is at {words[1]}"));
}
