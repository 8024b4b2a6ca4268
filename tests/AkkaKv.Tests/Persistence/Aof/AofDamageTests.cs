using System.Text;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>Tests replaying incremental AOF files that the real writer produced and that were then damaged or truncated.</summary>
public sealed class AofDamageTests : IDisposable
{
    private const int SectorLength = 512;

    private static readonly string History = new('a', 40);

    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void The_checksum_is_CRC_32C_however_the_bytes_are_split()
    {
        Assert.Equal(new AofChecksum(9, 0xe3069283), default(AofChecksum).With("123456789"u8));
        Assert.Equal(new AofChecksum(9, 0xe3069283), default(AofChecksum).With("123"u8).With("456789"u8));
    }

    [Fact]
    public void A_file_of_format_3_as_first_released_loads()
    {
        var file = Encoding.ASCII.GetBytes("#SUM3:27:6466956b:1fecc85b\r\n" + Command("SET", "k", "v"));
        Assert.Equal(file, Write(withPositions: false, Command("SET", "k", "v")).File);
        Assert.Equal(Replay(Encoding.ASCII.GetBytes(Command("SET", "k", "v"))).Digest, Replay(file).Digest);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [Trait("Suite", "Slow")]
    public void Every_flipped_bit_is_detected_or_changes_nothing(int seed, bool withPositions)
    {
        var (file, states) = Write(withPositions, RandomBlocks(seed, count: 3));
        for (var bit = 0; bit < file.Length * 8; bit++)
        {
            byte[] damaged = [.. file];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            AofReplayOutcome? loaded = null;
            if (Record.Exception(() => loaded = Replay(damaged)) is not AofFormatException)
            {
                Assert.Equal(states[^1], loaded);
            }
        }
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(4, true)]
    [Trait("Suite", "Slow")]
    public void Every_truncation_gives_the_data_and_the_position_of_the_last_whole_block_also_when_zeros_follow(int seed, bool withPositions)
    {
        var (file, states) = Write(withPositions, RandomBlocks(seed, count: 4));
        for (var length = 0; length <= file.Length; length++)
        {
            var expected = states.Last(state => state.End <= length);
            Assert.Equal(expected, Replay(file[..length]));
            Assert.Equal(expected, Replay([.. file[..length], .. new byte[file.Length - length]]));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [InlineData(445)]
    public void A_last_block_that_lacks_any_of_its_sectors_is_an_interrupted_write(int padding)
    {
        // With the largest padding, the append-only file's last checksum line straddles two disk sectors.
        string[] before = padding == 0 ? [] : [Command("SET", "k", new string('x', padding))];
        var (file, states) = Write(withPositions: false, [.. before, Command("SET", "k", new string('y', 1_500))]);
        var sectors = (file.Length + SectorLength - 1) / SectorLength;
        for (var lost = 1; lost < 1 << sectors; lost++)
        {
            byte[] torn = [.. file];
            for (var at = (int)states[^2].End; at < torn.Length; at++)
            {
                torn[at] = (lost >> (at / SectorLength) & 1) == 0 ? torn[at] : (byte)0;
            }

            Assert.Equal(states[^2], Replay(torn, beginsWithBlock: true));

            // The AOF tail check must also detect the zeroed disk sector, because a quorum member treats such a sector as corruption unless its machine has
            // restarted.
            using var written = SystemDisk.Instance.OpenRead(Path.Combine(_directory.FullName, "increment"));
            Assert.True(AofTailCheck.IsZeroed(written, states[^2].End));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_missing_sector_before_the_last_block_is_damage(int sector)
    {
        var (file, _) = Write(withPositions: false, Command("SET", "k", new string('x', 1_500)), Command("SET", "k", "v"));
        file.AsSpan(sector * SectorLength, SectorLength).Clear();
        Assert.Throws<AofFormatException>(() => Replay(file, beginsWithBlock: true));
    }

    [Fact]
    public void A_missing_sector_among_commands_without_checksums_is_damage()
    {
        var file = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(Command("SET", "k", "v"), 100)));
        file.AsSpan(0, SectorLength).Clear();
        Assert.Throws<AofFormatException>(() => Replay(file));
    }

    [Fact]
    public void A_flipped_bit_in_a_last_block_with_a_value_of_zeros_is_damage()
    {
        var (file, _) = Write(withPositions: false, Command("SET", "k", new string('\0', 1_600)));
        for (var at = 0; at < file.Length - 1; at += 13)
        {
            byte[] damaged = [.. file];
            damaged[at] ^= (byte)(1 << (at % 8));
            Assert.Throws<AofFormatException>(() => Replay(damaged, beginsWithBlock: true));
        }
    }

    [Fact]
    public void A_block_longer_than_the_read_buffer_is_verified_to_its_end()
    {
        var (file,
            states) = Write(withPositions: true, string.Concat(Enumerable.Range(0, 30).Select(key => Command("SET", $"{key}", new string('x', 100_000)))));
        Assert.Equal(states[^2], Replay(file[..^1]));
        file[^1000] ^= 1;
        Assert.Equal($"wrong checksum of the commands at offset {states[^2].End}", Assert.Throws<AofFormatException>(() => Replay(file)).Message);
    }

    [Fact]
    public void A_block_that_is_missing_in_the_middle_is_detected_unless_checksums_are_turned_off()
    {
        var (file, states) = Write(withPositions: false, Command("SET", "k", "v"), Command("FLUSHALL"), Command("SELECT", "0"));
        byte[] edited = [.. file[..(int)states[1].End], .. file[(int)states[2].End..]];
        Assert.Throws<AofFormatException>(() => Replay(edited));
        Assert.Equal(states[1].Digest, Replay(edited, verifies: false).Digest);
    }

    [Fact]
    public void Commands_that_another_server_has_appended_are_all_loaded_and_invalidate_the_position()
    {
        var (file, _) = Write(withPositions: true, Command("SET", "k", "v"));
        byte[] continued = [.. file, .. Encoding.ASCII.GetBytes(Command("SELECT", "0") + Command("SET", "k", "newer"))];
        var digest = Replay(Encoding.ASCII.GetBytes(Command("SET", "k", "newer"))).Digest;
        Assert.Equal(new AofReplayOutcome(continued.Length, digest, null), Replay([.. continued, .. "*3\r\n$3\r\nSE"u8]));
    }

    [Fact]
    public void A_transaction_that_is_cut_off_in_a_file_without_checksums_leaves_the_last_position_valid()
    {
        var whole = $"{Command("SET", "k", "v")}#PLACE:7:0:{History}\r\n{Command("SELECT", "1")}";
        var loaded = Replay(Encoding.ASCII.GetBytes($"{whole}{Command("MULTI")}{Command("DEL", "k")}*2\r\n$4\r\nIN"));
        Assert.Equal((whole.Length, new AofPosition(History, 7, 0)), (loaded.End, loaded.Place));
    }

    private static string Command(params string[] words) => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}";

    private static string[] RandomBlocks(int seed, int count)
    {
        var random = new Random(seed);
        string Any() => random.Next(3) switch
        {
            0 => Command("SET", $"k{random.Next(3)}", $"{random.Next()}"),
            1 => Command("RPUSH", "l", "\r\n*1\r\n$1\r\n\0"),
            _ => Command("INCR", "n"),
        };
        return [.. Enumerable.Range(0, count).Select(block => block == 1 ? Command("MULTI") + Any() + Command("EXEC") : Any() + Any())];
    }

    /// <summary>
    /// Writes batches of commands to an append-only file. Returns the file's bytes, and the state expected from loading none of the batches, the first, the
    /// first two, and so on.
    /// </summary>
    private (byte[] File, List<AofReplayOutcome> States) Write(bool withPositions, params string[] blocks)
    {
        var file = new FailingFile();
        var stream = new AofStream(MachineServices.Real, file, FsyncPolicy.No, () => { });
        if (withPositions)
        {
            stream.AppendPosition(new AofPosition(History, 0, 0));
        }

        List<AofReplayOutcome> states = [Replay([])];
        var plain = "";
        foreach (var block in withPositions ? blocks.Prepend("") : blocks)
        {
            plain += block;
            AofPosition? position = withPositions ? new AofPosition(History, plain.Length, 0) : null;
            stream.Append(Encoding.ASCII.GetBytes(block), 0);
            stream.EndOfCommand();
            if (position is { } noted)
            {
                stream.AppendPosition(noted);
            }

            Assert.Null(stream.Writer.Flush(stream.EndOffset, TimeSpan.FromSeconds(20)));
            states.Add(new AofReplayOutcome(file.Length, Replay(Encoding.ASCII.GetBytes(plain)).Digest, position));
        }

        stream.End();
        return (file.OnDisk, states);
    }

    private AofReplayOutcome Replay(byte[] bytes, bool verifies = true, bool beginsWithBlock = false)
    {
        using var file = SystemDisk.Instance.Open(Path.Combine(_directory.FullName, "increment"), FileMode.OpenOrCreate, FileAccess.ReadWrite);
        file.Write(bytes, 0);
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        using var replay = new AofReplay(SystemClock.Instance, store, new ServerSettings()) { VerifiesChecksums = verifies };
        var end = replay.Run(file, 0, bytes.Length, beginsWithBlock);
        return new AofReplayOutcome(end, DataDigest.Of(store), replay.Position);
    }

    private sealed record AofReplayOutcome(long End, string Digest, AofPosition? Place);
}
