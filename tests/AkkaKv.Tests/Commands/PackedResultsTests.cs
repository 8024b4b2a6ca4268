using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Tests.Commands;

public sealed class PackedResultsTests
{
    private static readonly byte[] Ok = [5, .. "+OK\r\n"u8];

    private readonly PackedResultsWriter _writer = new();
    private readonly Random _random = new(1);

    [Fact]
    public void The_layout_is_the_documented_one()
    {
        _writer.Add(new LinkResultsRecord(registration: 9, link: 7, released: 300, first: 301, [.. Ok, .. Ok]));
        _writer.Add(new LinkResultsRecord(registration: 9, link: 8, released: 0, first: 2, [4, .. ":1\r\n"u8]));

        Assert.Equal(
            "03" + "0900000000000000" + "0700000000000000" + "AC02" + "01" + "02" + "00" + "0800000000000000" + "00" + "02" + "05" + "043A310D0A",
            Convert.ToHexString(_writer.TakeRecord().PackedResults.Span));
    }

    [Fact]
    public void Both_parsers_read_whatever_was_written()
    {
        for (var round = 0; round < 500; round++)
        {
            var (written, output, batch) = (AddRandomEntries(), new OutputBuffer(), new RequestBatch());
            _writer.MoveTo(output);
            new RequestParser().Parse(output.ToArray(), 0, (int)output.Length, batch, out _);

            Assert.True(PackedResultsReader.TryFind(batch[0], out var entries));
            Assert.True(StreamRecords.TryDecode(batch[0], out var parsed) && entries.SequenceEqual(parsed!.PackedResults.Span));
            Assert.Equal(written, Read(entries, out var isWhole));
            Assert.True(isWhole);
        }
    }

    [Fact]
    public void A_cut_record_gives_only_whole_entries_and_a_damaged_one_throws_nothing()
    {
        for (var round = 0; round < 500; round++)
        {
            var (written, bytes) = (AddRandomEntries(), _writer.TakeRecord().PackedResults.ToByteArray());
            var read = Read(bytes.AsSpan(0, _random.Next(bytes.Length)), out _);
            Assert.Equal(written.Take(read.Count), read);
            Assert.Equal((written.Count - 1, false), (Read(bytes.AsSpan(..^1), out var isWhole).Count, isWhole));

            bytes[_random.Next(Math.Min(bytes.Length, 64))] = (byte)_random.Next(256);
            Read(bytes, out _);
        }
    }

    [Fact]
    public void Writing_allocates_nothing()
    {
        var (output, before) = (new OutputBuffer(), 0L);
        for (var round = 0; round < 3; round++)
        {
            before = GC.GetAllocatedBytesForCurrentThread();
            _writer.Add(new LinkResultsRecord(1, 2, 3, 4, Ok));
            _writer.MoveTo(output);
            output.Restart();
        }

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    private static List<StreamRecord> Read(ReadOnlySpan<byte> entries, out bool isWhole)
    {
        List<StreamRecord> read = [];
        var reader = new PackedResultsReader(entries);
        while (reader.TryRead(out var entry))
        {
            read.Add(entry.ToRecord());
        }

        isWhole = reader.IsAtEnd;
        return read;
    }

    private List<StreamRecord> AddRandomEntries()
    {
        List<StreamRecord> written = [];
        for (var entries = _random.Next(1, 6); entries > 0; entries--)
        {
            var (count, areAllOk) = (_random.GetItems([0, 1, 2, 128, 255, 256], 1)[0], _random.Next(2) == 0);
            byte[] replies = [.. Enumerable.Range(0, count).SelectMany(_ => areAllOk || _random.Next(2) == 0 ? Ok : Reply(_random.Next(128)))];
            var entry = new LinkResultsRecord(_random.Next(3), Number(), Number(), Number(), replies);
            _writer.Add(entry);
            written.Add(entry.ToRecord());
        }

        return written;

        long Number() => _random.NextInt64(long.MinValue, long.MaxValue) >>> _random.Next(64);

        static byte[] Reply(int length) => [(byte)length, .. new byte[length]];
    }
}
