using AkkaKv.Keyspace;

namespace AkkaKv.Tests.Keyspace;

/// <summary>Tests that a large string value that a reader still references stays intact when its key is changed or deleted.</summary>
public sealed class SharedValueTests
{
    private const int Length = 200_000;

    private readonly LimitedMemorySource _source = new();

    public static TheoryData<string> Changes => ["set", "set to less", "append", "write into it", "remove", "unlink", "rename", "nothing"];

    [Theory]
    [MemberData(nameof(Changes))]
    public void A_shared_value_stays_unchanged_whatever_happens_to_the_key(string change)
    {
        using (var store = new KeyValueStore(1, hashSeed: 1, guarded: false, _source))
        {
            var database = store[0];
            database.SetString("key"u8, Filled('a', Length), Database.NoExpiry);
            var used = store.UsedMemory;
            using var first = database.Share(database.Find("key"u8));
            using var second = database.Share(database.Find("key"u8));
            Change(database, change);

            foreach (var shared in new[] { first, second })
            {
                Assert.NotNull(shared);
                Assert.Equal(Length, shared.Memory.Length);
                Assert.True(shared.Memory.Span.IndexOfAnyExcept((byte)'a') < 0);
            }

            Assert.InRange(store.UsedMemory, 0, used + Length + 8192);
        }

        Assert.Equal(0, _source.Taken);
    }

    [Fact]
    public void A_reader_may_outlive_the_store()
    {
        CopyOnWriteStringReference? shared;
        using (var store = new KeyValueStore(1, hashSeed: 1, guarded: false, _source))
        {
            store[0].SetString("key"u8, Filled('a', Length), Database.NoExpiry);
            shared = store[0].Share(store[0].Find("key"u8));
        }

        Assert.InRange(_source.Taken, Length, Length + 100_000);
        Assert.True(shared!.Memory.Span.IndexOfAnyExcept((byte)'a') < 0);
        ((IDisposable)shared).Dispose();
        Assert.Equal(0, _source.Taken);
    }

    [Fact]
    public void A_value_without_readers_is_changed_in_place()
    {
        using var store = new KeyValueStore(1, hashSeed: 1, guarded: false, _source);
        var database = store[0];
        database.SetString("key"u8, Filled('a', Length), Database.NoExpiry);
        ((IDisposable)database.Share(database.Find("key"u8))!).Dispose();
        var before = _source.Taken;
        database.ResizeString("key"u8, Length)[0] = (byte)'b';
        database.SetString("key"u8, Filled('c', Length), Database.NoExpiry);
        Assert.Equal(before, _source.Taken);
        Assert.Null(database.Share(new KeyValueStore(1, hashSeed: 0x5EED)[0].SetString("short"u8, Filled('a', 1000), Database.NoExpiry)));
    }

    private static void Change(Database database, string change)
    {
        switch (change)
        {
            case "set":
                database.SetString("key"u8, Filled('b', Length), Database.NoExpiry);
                AssertIs(database, 'b', Length);
                break;
            case "set to less":
                database.SetString("key"u8, Filled('b', Length - 5), Database.NoExpiry);
                AssertIs(database, 'b', Length - 5);
                break;
            case "append":
                database.ResizeString("key"u8, Length + 3)[Length..].Fill((byte)'a');
                AssertIs(database, 'a', Length + 3);
                break;
            case "write into it":
                database.ResizeString("key"u8, Length).Fill((byte)'b');
                AssertIs(database, 'b', Length);
                break;
            case "remove":
                Assert.True(database.Remove("key"u8));
                break;
            case "unlink":
                Assert.True(database.Unlink("key"u8, out var remains));
                remains?.Dispose();
                break;
            case "rename":
                Assert.True(database.Rename("key"u8, "other"u8));
                database.SetString("other"u8, Filled('b', Length), Database.NoExpiry);
                break;
        }
    }

    private static void AssertIs(Database database, char character, int length)
    {
        var value = database.Find("key"u8).StringValue;
        Assert.Equal(length, value.Length);
        Assert.True(value.IndexOfAnyExcept((byte)character) < 0);
    }

    private static byte[] Filled(char character, int length)
    {
        var bytes = new byte[length];
        Array.Fill(bytes, (byte)character);
        return bytes;
    }
}
