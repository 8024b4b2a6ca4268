using AkkaKv.DataNode.Saving.Aof;

namespace AkkaKv.Tests.Persistence.Aof;

public sealed class FsyncedOffsetsTests
{
    [Fact]
    public void The_replication_offset_follows_the_disk_and_never_runs_ahead_of_it()
    {
        var offsets = new FsyncedOffsets();
        var random = new Random(5);
        long file = 0, replication = 0, fsynced = 0;
        List<(long File, long Replication)> turns = [(0, 0)];
        for (var turn = 0; turn < 5000; turn++)
        {
            var written = random.Next(3) * 10;
            file += written;
            replication += written + random.Next(2);
            turns.Add((file, replication));
            if (random.Next(20) == 0)
            {
                fsynced = random.NextInt64(fsynced, file + 1);
            }

            offsets.Note(file, replication, fsynced);
            Assert.True(offsets.Reached <= turns.Last(pair => pair.File <= fsynced).Replication);
        }

        offsets.Note(file, replication, file);
        Assert.Equal(replication, offsets.Reached);
    }
}
