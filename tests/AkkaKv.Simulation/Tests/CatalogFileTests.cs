using AkkaKv.Cluster.Catalog;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Tests;

/// <summary>A catalog file gives back what was last written, or counts as lost. It never gives an older state, which would take back a promise.</summary>
public sealed class CatalogFileTests
{
    private const string Directory = "/data", FilePath = "/data/catalog";

    private readonly SimulatedDisk _disk = new(new SimulationRandom(1), () => DateTimeOffset.UnixEpoch);

    private byte[] Bytes => _disk.Snapshot().Files.Single(file => file.Path == FilePath).Bytes;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Random_changes_are_read_back_after_a_power_cut_and_the_file_stays_small(ulong seed)
    {
        var (random, file, catalog) = (new SimulationRandom(seed), new CatalogFile(_disk.Mount(), Directory, "catalog"), ClusterCatalog.First("id", 1));
        for (var step = 0; step < 400; step++)
        {
            file.Write(catalog = Change(catalog, random, valueLength: 1_000), new CatalogFileRecord());
        }

        _disk.PowerCut();
        var read = CatalogFile.Decode(Bytes).Catalog!;
        Assert.Equal(catalog.Id, read.Id);
        Assert.Equal(catalog.Entries, read.Entries);
        Assert.InRange(Bytes.Length, 1, 100_000);
    }

    [Fact]
    public void A_torn_last_record_is_ignored_and_damage_before_it_is_found()
    {
        var (random, file, catalog) = (new SimulationRandom(1), new CatalogFile(_disk.Mount(), Directory, "catalog"), ClusterCatalog.First("id", 1));
        var ends = new List<int>();
        for (var step = 0; step < 3; step++)
        {
            file.Write(catalog = Change(catalog, random, valueLength: 10), new CatalogFileRecord());
            ends.Add(Bytes.Length);
        }

        for (var length = ends[1]; length < ends[2]; length++)
        {
            Assert.Equal(catalog.Version - 1, CatalogFile.Decode(Bytes.AsSpan(0, length)).Catalog!.Version);
        }

        for (var at = 0; at < ends[1]; at++)
        {
            byte[] damaged = [.. Bytes];
            damaged[at] ^= 0x10;
            Assert.Throws<FormatException>(() => CatalogFile.Decode(damaged));
        }
    }

    [Fact]
    public void Only_the_owner_may_read_the_file()
    {
        var disk = _disk.Mount();
        new CatalogFile(disk, Directory, "catalog").Write(ClusterCatalog.First("id", 1), new CatalogFileRecord());
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, disk.GetStatus(FilePath)!.Value.Permissions);
    }

    private static ClusterCatalog Change(ClusterCatalog catalog, SimulationRandom random, int valueLength)
    {
        var key = new GroupKey("", new CatalogKey((CatalogKind)random.Between(0, 3), $"name{random.Between(0, 4)}"));
        var change = new CatalogChange { Id = random.Next() | 1 };
        if (random.Chance(0.2))
        {
            change.Removals.Add(CatalogEncoding.Encode(key));
        }
        else
        {
            change.Entries.Add(CatalogEncoding.Encode(key, new CatalogEntry(random.Chance(0.2) ? null : Convert.ToHexString(random.Bytes(valueLength / 2)))));
        }

        return catalog.After(change);
    }
}
