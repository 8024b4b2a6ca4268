using System.Text;
using AkkaKv.Backup.Restoring;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Backups;

public sealed class AofItemReaderTests
{
    [Fact]
    public void A_file_that_is_cut_off_or_has_a_changed_byte_yields_no_other_verified_command()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            var (bytes, commands) = WriteFile(random);
            Assert.Equal(commands, ReadVerified(bytes, random));

            var cut = ReadVerified(bytes[..random.Next(bytes.Length)], random);
            Assert.Equal(commands.Take(cut.Count), cut);

            // A block whose line no longer begins like a checksum counts as Redis's, and is read unverified. Its commands are then intact.
            bytes[random.Next(bytes.Length)] ^= (byte)random.Next(1, 256);
            var changed = ReadVerified(bytes, random);
            Assert.Subset(commands.ToHashSet(), changed.ToHashSet());
        }
    }

    [Theory]
    [InlineData(59_999, 100, false)]
    [InlineData(0, 101, true)]
    [InlineData(60_000, 49, false)]
    [InlineData(60_000, 50, true)]
    [InlineData(86_400_000, 1, true)]
    [InlineData(-86_400_000, 100, false)]
    public void A_flush_of_fewer_keys_replaces_the_kept_files_only_later(long afterMs, long keys, bool replaces)
    {
        var mark = new FlushMark(1_800_000_000_000 + afterMs, keys);
        Assert.Equal(replaces, mark.Replaces(new FlushMark(1_800_000_000_000, 100)));
        Assert.Equal(mark, FlushMark.Read(mark.ToLine()));
    }

    private static (byte[] Bytes, List<string> Commands) WriteFile(Random random)
    {
        List<byte> bytes = [];
        List<string> commands = [];
        var line = new byte[AofChecksum.LineLengthMax];
        for (var number = 0; number < 10; number++)
        {
            var value = new string('#', random.Next(30));
            commands.Add($"*3\r\n$3\r\nSET\r\n$1\r\n{number}\r\n${value.Length}\r\n{value}\r\n");
            var block = Encoding.ASCII.GetBytes($"{commands[^1]}#AT:{number}\r\n");
            bytes.AddRange(line[..default(AofChecksum).With(block).Write(line, bytes.Count)]);
            bytes.AddRange(block);
        }

        return ([.. bytes], commands);
    }

    /// <summary>The commands of the blocks that were read to their end without an error.</summary>
    private static List<string> ReadVerified(byte[] bytes, Random random)
    {
        var reader = new AofItemReader(new ShortReadFile(bytes, random), start: 0);
        List<string> commands = [];
        var verifiedCount = 0;
        try
        {
            for (var kind = reader.Read(out var item); kind != AofItemKind.Incomplete; kind = reader.Read(out item))
            {
                if (kind == AofItemKind.Command)
                {
                    commands.Add(Encoding.Latin1.GetString(item));
                }

                verifiedCount = reader.IsInsideBlock ? verifiedCount : commands.Count;
            }
        }
        catch (AofFormatException)
        {
            // The commands before the damage remain.
        }

        return commands[..verifiedCount];
    }

    private sealed class ShortReadFile(byte[] bytes, Random random) : IDiskFile
    {
        public long Length => bytes.Length;

        public int Read(Span<byte> buffer, long offset)
        {
            var length = Math.Min(random.Next(1, 100), bytes.Length - (int)offset);
            bytes.AsSpan((int)offset, length).CopyTo(buffer);
            return length;
        }

        public void Write(ReadOnlySpan<byte> written, long offset) => throw new NotSupportedException();

        public void SetLength(long length) => throw new NotSupportedException();

        public void Sync() => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
