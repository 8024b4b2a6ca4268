using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Machines;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Host;
using AkkaKv.Sentinel.State;
using Google.Protobuf;

namespace AkkaKv.Sentinel.Machines;

/// <summary>Reads and replaces a voter's files while no sentinel uses them. The methods block, and throw what the disk throws.</summary>
internal sealed class VoterFiles(IDisk disk, string directory, ILog log)
{
    /// <summary>Reads the files as a share of a handover.</summary>
    /// <exception cref="FormatException">The sentinel's state is missing or damaged.</exception>
    public VoterHandover Read()
    {
        var file = new SentinelStateFile(disk, directory);
        var state = file.Read(StateFile.JoinAgainRemedy) ?? throw new FormatException($"{file.FilePath} is missing");
        var (catalog, record) = new CatalogFile(disk, directory, CatalogFile.SentinelName).Read(log);
        record.Catalog = catalog is null ? null : CatalogEncoding.Encode(catalog);
        return new VoterHandover
        {
            SentinelState = ByteString.CopyFrom(SentinelStateCodec.Encode(state)),
            CatalogState = catalog is null ? ByteString.Empty : record.ToByteString(),
        };
    }

    /// <summary>Durably replaces the files with a merged handover.</summary>
    public void Write(VoterHandover merged)
    {
        var record = CatalogFileRecord.Parser.ParseFrom(merged.CatalogState);
        new CatalogFile(disk, directory, CatalogFile.SentinelName).Write(record.Catalog is null ? null : CatalogEncoding.Decode(record.Catalog), record);
        new SentinelStateFile(disk, directory).Write(SentinelStateCodec.Decode(merged.SentinelState.Memory));
    }
}
