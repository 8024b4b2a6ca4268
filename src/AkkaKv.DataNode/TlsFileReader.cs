using AkkaKv.Engine.Host;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;

namespace AkkaKv.DataNode;

/// <summary>Reads the certificate and key files of a CONFIG SET before it runs. Used only inside the keyspace actor.</summary>
/// <remarks>
/// Each read has a thread of its own. The files are usually on another volume than the data, and may be pipes, so they must not hold up quorum.json in the
/// <see cref="Saving.DiskQueue"/>.
/// </remarks>
internal sealed class TlsFileReader(IBackgroundWorkRunner workers, IMailbox keyspace)
{
    private const int RunningMax = 64;

    private int _running;

    /// <summary>Reads a file or a directory, and calls back inside the keyspace actor.</summary>
    public void Begin(FilePreparation step, Action<FilePreparationResult> done)
    {
        if (_running >= RunningMax)
        {
            done(new("the disk does not respond"));
            return;
        }

        _running++;
        workers.RunLong("tls-reader", () => keyspace.Post(new ReadEnded(this, Read(step), done)));
    }

    private static FilePreparationResult Read(FilePreparation step)
    {
        var hasPipe = false;
        var files = TlsFiles.OnDisk(foundPipe: () => hasPipe = true);
        try
        {
            FilePreparationResult result = step.Kind == FilePreparationKind.ReadTlsDirectory
                ? new(null) { Files = files.List(step.Path).ToDictionary(path => path, files.ReadText) }
                : new(null, files.ReadText(step.Path));
            return result with { HasPipe = hasPipe };
        }
        catch (Exception e)
        {
            // Catch every exception, because the path comes from a client, and an unhandled one on this thread would end the process.
            return new(e.Message);
        }
    }

    private sealed class ReadEnded(TlsFileReader reader, FilePreparationResult result, Action<FilePreparationResult> done) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn)
        {
            reader._running--;
            done(result);
        }
    }
}
