using System.Text;
using AkkaKv.Engine.Feeds;
using AkkaKv.Engine.Observers;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Tests.Support;
using Google.Protobuf;

namespace AkkaKv.Tests.Commands.Feeds;

/// <summary>The buffer of an outbox, and the layouts in which its entries travel.</summary>
public sealed class FeedOutboxTests
{
    private readonly FeedOutbox _outbox = new(new FeedTarget { Stream = ByteString.CopyFromUtf8("feed"), MaxLength = 9 });
    private readonly Random _random = new(1);

    [Fact]
    public void The_layout_is_the_documented_one()
    {
        var words = new FeedWords();
        words.Add("ab"u8);

        Assert.Equal("0700000000000000" + "01" + "08000000" + "24320D0A61620D0A", Convert.ToHexString(_outbox.Add(7, isGap: true, words.Encoded)));
    }

    [Fact]
    public void Batches_and_snapshots_have_the_waiting_entries_however_they_came_and_left()
    {
        List<string> waiting = [];
        for (long token = 1; token <= 3_000; token++)
        {
            byte[] words = Encoding.ASCII.GetBytes(new string((char)('a' + (token % 26)), _random.Next(100) == 0 ? 300_000 : _random.Next(2_000)));
            _outbox.Add(token, isGap: false, words);
            waiting.Add(Describe(token, words));
            if (_random.Next(40) > 0)
            {
                continue;
            }

            Assert.Equal(waiting, _outbox.GetRecords().Skip(1).SelectMany(record => Read(record.FeedEntries.Entries.Span)));
            List<string> batch = Read(_outbox.CreateBatch("sender").Entries.Span);
            Assert.Equal(waiting.Take(Math.Max(1, batch.Count)), batch);

            waiting.RemoveRange(0, _random.Next(waiting.Count + 1));
            _outbox.Apply(new FeedProgress { Cursor = token - waiting.Count }, monotonicMs: 0);
            Assert.Equal(waiting.Count, _outbox.Count);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(114)]
    [InlineData(115)]
    [InlineData(70_000)]
    public void Both_parsers_read_a_record(int wordBytes)
    {
        var (output, batch) = (new OutputBuffer(), new RequestBatch());
        byte[] entry = _outbox.Add(1, isGap: false, new byte[wordBytes]).ToArray();
        new FeedEntriesRecord(_outbox.EncodedTarget, entry).Write(output);
        new RequestParser().Parse(output.ToArray(), 0, (int)output.Length, batch, out _);

        Assert.True(FeedEntriesRecord.TryRead(batch[0], out FeedEntriesRecord read));
        Assert.True(read.Target.SequenceEqual(_outbox.EncodedTarget) && read.Entries.SequenceEqual(entry));
        Assert.True(StreamRecords.TryDecode(batch[0], out StreamRecord? parsed));
        Assert.Equal(new FeedEntries { Target = _outbox.Target, Entries = ByteString.CopyFrom(entry) }, parsed!.FeedEntries);
    }

    [Fact]
    public void A_cut_entry_is_refused_and_a_damaged_one_throws_nothing()
    {
        var (words, loaded) = (new FeedWords(), new FeedWords());
        Array.ForEach([0, 9, 10, 99, 100], length => words.Add(new byte[length]));
        for (int round = 0; round < 5_000; round++)
        {
            byte[] bytes = _outbox.Add(1, isGap: false, words.Encoded).ToArray();
            Assert.Empty(Read(bytes.AsSpan(0, _random.Next(bytes.Length))));
            Assert.False(loaded.TryLoad(words.Encoded[..^_random.Next(1, 100)]));

            bytes[_random.Next(64)] = (byte)_random.Next(256);
            var entries = new FeedEntryReader(bytes);
            if (entries.MoveNext() && loaded.TryLoad(entries.Words))
            {
                Assert.InRange(loaded.Count, 0, words.Count);
            }
        }
    }

    [Fact]
    public void An_entry_needs_no_allocation()
    {
        var (output, words, progress) = (new OutputBuffer(), new byte[100], new FeedProgress { Cursor = 1 });

        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            new FeedEntriesRecord(_outbox.EncodedTarget, _outbox.Add(1, isGap: false, words)).Write(output);
            output.Restart();
            _outbox.Apply(progress, monotonicMs: 0);
        }));
    }

    private static string Describe(long token, ReadOnlySpan<byte> words) => $"{token} {Encoding.ASCII.GetString(words)}";

    private static List<string> Read(ReadOnlySpan<byte> packed)
    {
        List<string> read = [];
        var entries = new FeedEntryReader(packed);
        while (entries.MoveNext())
        {
            read.Add(Describe(entries.Token, entries.Words));
        }

        return read;
    }
}
