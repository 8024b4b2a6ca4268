using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Engine.Channels;

/// <summary>
/// The channels and payloads of Redis 8.8's events for hash fields. A field list reads <c>1:a,2:bc</c>: each name is prefixed with its length.
/// </summary>
internal static class HashFieldEventMessages
{
    public static void Publish(PubSubHub hub, KeyspaceEvents configured, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, List<byte[]> fields, int database)
    {
        byte[] list = Join(fields);
        if ((configured & KeyspaceEvents.Subkeyspace) != 0)
        {
            hub.Publish([.. Prefix("subkeyspace", database), .. key], [.. name, (byte)'|', .. list]);
        }

        if ((configured & KeyspaceEvents.Subkeyevent) != 0)
        {
            hub.Publish([.. Prefix("subkeyevent", database), .. name], [.. LengthOf(key), .. key, (byte)'|', .. list]);
        }

        // The name of a subkeyspaceitem channel has a line feed between key and field. Skip keys that contain a line feed, because the name would be
        // ambiguous.
        if ((configured & KeyspaceEvents.SubkeyspaceItem) != 0 && !key.Contains((byte)'\n'))
        {
            byte[] prefix = Prefix("subkeyspaceitem", database);
            foreach (byte[] field in fields)
            {
                hub.Publish([.. prefix, .. key, (byte)'\n', .. field], name);
            }
        }

        if ((configured & KeyspaceEvents.SubkeyspaceEvent) != 0)
        {
            hub.Publish([.. Prefix("subkeyspaceevent", database), .. name, (byte)'|', .. key], list);
        }
    }

    private static byte[] Join(List<byte[]> fields)
    {
        List<byte> list = [];
        foreach (byte[] field in fields)
        {
            if (list.Count > 0)
            {
                list.Add((byte)',');
            }

            list.AddRange(LengthOf(field));
            list.AddRange(field);
        }

        return [.. list];
    }

    private static byte[] Prefix(string kind, int database) => Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"__{kind}@{database}__:"));

    private static byte[] LengthOf(ReadOnlySpan<byte> text) => Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{text.Length}:"));
}
