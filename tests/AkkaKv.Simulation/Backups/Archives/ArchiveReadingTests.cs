using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Archives.Format;
using AkkaKv.Platform;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Archives;

public sealed class ArchiveReadingTests(ITestOutputHelper output) : ArchiveTestBase(output)
{
    private IDisk Disk => field ??= Tool.Disk.Mount();

    [Fact]
    public void An_archive_of_version_1_is_read_and_continued()
    {
        LoadVersion1();

        var listing = List();
        Assert.Equal([(false, 2), (true, 2)], listing.Ranges.Select(range => (range.IsContinuous, range.Shards)));
        Assert.Equal([("FLUSHDB", 3, "client of 0")], listing.Flushes.Select(flush => (flush.Command, flush.Database!.Value, flush.Client)));
        Assert.All(listing.Ranges, range => Assert.Equal("user zo\u00eb off", Read(range.FromMs)!.Users[1]));
        var last = Read()!;
        Assert.Equal(last.Shards.Select(shard => shard.ChainId), Store(Following with { ClusterId = "cluster" }).Shards.Select(shard => shard.ChainId));
        AssertTidy();
    }

    [Fact]
    public void Each_flipped_truncated_or_missing_file_is_named_and_never_leads_to_an_older_point()
    {
        LoadVersion1();
        var (random, singleMs, newestMs) = (new Random(1), List().Ranges[0].FromMs, Read()!.TimeMs);
        foreach (var file in Files)
        {
            var (bytes, flipped) = (Disk.ReadAllBytes(file), Disk.ReadAllBytes(file));
            flipped[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            foreach (var damaged in new[] { flipped, bytes[..^1], null })
            {
                Disk.Delete(file);
                if (damaged is not null)
                {
                    Disk.WriteAllBytes(file, damaged);
                }

                Assert.Contains(file, Assert.Single(Verify().Problems));
                var (ownMs, otherMs) = file.Contains("/follow/", StringComparison.Ordinal) ? (newestMs, singleMs) : (singleMs, newestMs);
                Assert.Equal(otherMs, Read(otherMs)!.TimeMs);
                if (Record.Exception(() => Assert.Equal(ownMs, Read(ownMs + 1)?.TimeMs)) is { } refusal)
                {
                    Assert.Contains(file, Assert.IsType<BackupException>(refusal).Message);
                }
            }

            Disk.WriteAllBytes(file, bytes);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Without_the_newest_manifest_an_older_point_must_be_asked_for(bool isContinuous)
    {
        var options = new ArchiveOptions { IsContinuous = isContinuous };
        var older = Store(options);
        Store(options);

        Disk.Delete(Files.Last(file => file.Contains("manifest-", StringComparison.Ordinal)));

        Assert.Contains("--at", Assert.Throws<BackupException>(() => Read()).Message);
        Assert.Single(List().Problems);
        Assert.Equal(isContinuous, Record.Exception(() => Store(options)) is BackupException { Failure: BackupFailureKind.Damaged });
        AssertRestorable(older);
    }

    [Theory]
    [InlineData("\"version\":1", "\"version\":2", "unknown format version")]
    [InlineData("base.rdb", "../base.rdb", "not valid")]
    [InlineData("_000001", "_../../000001", "not valid")]
    [InlineData("\"pages\":[]", "\"pages\":[null]", "not valid")]
    public void A_manifest_with_a_right_checksum_and_wrong_content_is_refused(string text, string replacement, string problem)
    {
        Store(new());
        var file = Files.Single(file => file.EndsWith(".json", StringComparison.Ordinal));

        Disk.WriteAllBytes(file,
            ManifestJson.AddChecksum(Encoding.UTF8.GetBytes(Disk.ReadAllText(file).Split(',', 2)[1].Replace(text, replacement, StringComparison.Ordinal))));

        Assert.Contains(problem, Assert.Throws<BackupException>(() => Read()).Message);
    }

    [Fact]
    public void Verifying_finds_all_files_that_were_wrong_before_they_were_stored()
    {
        Store(new(), async source =>
        {
            source.Append(0, [.. "*2\r\n$4\r\nINCR\r\n"u8]);
            source.Append(1, [.. "*1\r\n$5\r\nNOCMD\r\n"u8]);
            await source.RebaseAsync(0, [.. "REDIS0009"u8]);
        });

        Assert.Collection(Verify().Problems, line => Assert.Contains("whole commands", line), line => Assert.Contains("NOCMD", line),
            line => Assert.Contains("base.rdb", line));
    }

    [Fact]
    public void The_listing_splits_ranges_at_gaps_and_has_each_flush_once()
    {
        var startMs = Store(Following).TimeMs;
        Tool.Hardware.DateErrorMs += 5_000;
        Store(Following, async source =>
        {
            var other = source.Writer.BeginBase("shard-0", "next history", SyntheticBackupSource.CommandBytes);
            await other.CompleteAsync(default);
            source.Writer.AppendLog(other.ChainId, [0], new("next history", SyntheticBackupSource.CommandBytes + 1, 0),
                [new("FLUSHALL", SyntheticBackupSource.CommandBytes, startMs + 25, "", [])]);
            source.WriteEvent(0, "FLUSHALL", startMs + 20);
            source.WriteEvent(1, "FLUSHALL", startMs + 10);
            source.WriteEvent(0, "FLUSHALL", startMs + 30);
            source.WriteEvent(1, "FLUSHDB", startMs + 40, 7);
            source.WriteEvent(1, "SWAPDB", startMs + 50, 0, 1);
        });

        var listing = List();

        Assert.Equal(2, listing.Ranges.Count);
        Assert.Equal([new(startMs + 10, "FLUSHALL", null, "client of 1"), new(startMs + 30, "FLUSHALL", null, "client of 0"),
            new RecordedFlushCommand(startMs + 40, "FLUSHDB", 7, "client of 1")], listing.Flushes);
    }

    [Fact]
    public void Thousands_of_points_are_listed_searched_and_pruned_with_few_calls()
    {
        const int Points = 9_000;
        var startMs = Tool.UnixMs - (Points * 100L);
        Store(Following, async source =>
        {
            for (var i = 0; i < Points; i++)
            {
                source.Write(0, 1);
                source.AddPoint(startMs + (i * 100L));
                if (i % 1_500 == 0)
                {
                    await source.Writer.FlushAsync(default);
                }
            }
        });
        var timeMs = startMs + (2_560 * 100) - 50;

        Run(async (loop, stop) =>
        {
            var store = StoreOf(loop);
            var reader = await ArchiveReader.OpenAsync(loop, store, stop);
            Assert.Single((await reader.ListAsync(stop)).Ranges);
            var (before, after) = await reader.FindPointsAsync(timeMs, stop);
            Assert.Equal((timeMs - 50, timeMs + 50), (before!.TimeMs, after!.TimeMs));
            Assert.InRange(store.Calls, 1, 10);
        });
        Assert.All(Tool.Disk.Files.Where(file => file.Path.EndsWith(".json", StringComparison.Ordinal)), file => Assert.InRange(file.Length, 1, 32_000));

        Store(Following with { RetentionMs = 0 }, source => Task.FromResult(source.Writer.KeepFromMs = timeMs));

        Assert.Equal((timeMs - 50, timeMs - 50), (List().Ranges[0].FromMs, Read(timeMs)!.TimeMs));
        AssertTidy();
    }

    /// <summary>
    /// Copies the fixture of a version 1 backup archive onto the simulated disk. Users have archives in this format, so the fixture must never be regenerated.
    /// </summary>
    private void LoadVersion1()
    {
        var folder = Path.Combine(AppContext.BaseDirectory, "Backups", "Archives", "Version1");
        foreach (var file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(Root, Path.GetRelativePath(folder, file));
            Disk.CreateDirectory(Path.GetDirectoryName(target)!);
            Disk.WriteAllBytes(target, File.ReadAllBytes(file));
        }
    }
}
