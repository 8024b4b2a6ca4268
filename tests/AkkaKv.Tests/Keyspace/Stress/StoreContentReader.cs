using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Streams;
using static AkkaKv.Tests.Keyspace.TestKeyHelpers;

namespace AkkaKv.Tests.Keyspace.Stress;

/// <summary>Copies values from the keyspace into ordinary .NET collections, so that tests can compare them.</summary>
internal static class StoreContentReader
{
    /// <summary>Reads the value of a key's entry, which may come from the live database or from a snapshot.</summary>
    public static ExpectedKeyValue Read(Database database, KeyValueEntry entry)
    {
        var value = new ExpectedKeyValue(entry.Type) { ExpireAtMs = entry.ExpireAtMs };
        switch (entry.Type)
        {
            case DataType.String:
                value.Content = Text(entry.StringValue);
                break;
            case DataType.List:
                foreach (var item in database.ReadList(entry))
                {
                    value.Items.Add(TextOf(item));
                }

                break;
            case DataType.Hash:
                foreach (var field in database.ReadHash(entry))
                {
                    value.Elements.Add(TextOf(field.Name), TextOf(field.Value));
                }

                break;
            case DataType.Set:
                foreach (var member in database.ReadSet(entry))
                {
                    value.Elements.Add(TextOf(member), "");
                }

                break;
            case DataType.ZSet:
                foreach (var element in database.ReadSortedSet(entry))
                {
                    value.Elements.Add(TextOf(element.Member), ExpectedKeyValue.ScoreText(element.Score));
                }

                break;
            case DataType.Stream:
                foreach (var logged in database.ReadStream(entry).Range(StreamId.Min, StreamId.Max))
                {
                    foreach (var field in logged)
                    {
                        value.Log.Add(logged.Id, TextOf(field.Name) + TextOf(field.Value));
                    }
                }

                break;
        }

        return value;
    }

    public static string TextOf(CollectionElement element)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        return Text(element.AsBytes(scratch));
    }
}
