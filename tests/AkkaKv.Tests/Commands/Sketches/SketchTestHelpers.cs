using System.Globalization;
using System.Text;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Sketches;

/// <summary>Helpers shared by the sketch tests.</summary>
internal static class SketchTestHelpers
{
    private const int FooterSize = 10;

    public static void Run(this TestNode node, params string[] lines) =>
        Assert.All(lines, line => Assert.DoesNotContain("(error)", node.Line(line), StringComparison.Ordinal));

    /// <summary>The elements of an array reply, with blanks between them.</summary>
    public static string Flat(this TestNode node, string line) =>
        string.Join(' ', node.Do(line.Split(' ')).Items.Select(item => item.IsNull ? "nil" : item.Text));

    public static double[] Numbers(this TestNode node, string line) =>
        [.. node.Do(line.Split(' ')).Items.Select(item => double.Parse(item.Text, CultureInfo.InvariantCulture))];

    public static string Words<T>(IEnumerable<T> values)
        where T : IFormattable => string.Join(' ', values.Select(value => value.ToString(null, CultureInfo.InvariantCulture)));

    public static TestClient ConnectAsMaster(this TestNode node)
    {
        TestClient master = node.Connect();
        master.Session.Kind = SessionKind.Master;
        return master;
    }

    /// <summary>The uncompressed DUMP of a key, without its version and checksum.</summary>
    public static byte[] Saved(this TestNode node, string key) =>
        DumpPayload.Create(node.Store[0].Find(Encoding.ASCII.GetBytes(key)), compress: false)[..^FooterSize].ToArray();

    public static bool TryLoad(this TestNode node, string key, byte[] saved) =>
        DumpPayload.TryLoad([.. saved, 9, .. new byte[FooterSize - 1]], node.Store[0], Encoding.ASCII.GetBytes(key));

    /// <summary>Encodes a module value in Redis's RDB format, from fields that are integers, doubles or byte strings.</summary>
    public static byte[] ModuleValue(string module, params object[] fields) =>
    [
        RdbValueType.Module,
        .. Length(RdbModuleTypeId.Of(module, version: 0)),
        .. fields.SelectMany(IEnumerable<byte> (field) => field switch
        {
            double number => [4, .. BitConverter.GetBytes(number)],
            byte[] bytes => [5, .. Length((ulong)bytes.Length), .. bytes],
            _ => [2, .. Length((ulong)Convert.ToInt64(field, CultureInfo.InvariantCulture))],
        }),
        0,
    ];

    public static byte[] UInt32s(params uint[] words) => [.. words.SelectMany(BitConverter.GetBytes)];

    /// <summary>Random numbers below <paramref name="kinds"/> in a Zipf distribution: the nth has a probability proportional to 1/n.</summary>
    public static int[] Zipf(int kinds, int length, int seed)
    {
        double sum = 0;
        double[] bounds = [.. Enumerable.Range(1, kinds).Select(rank => sum += 1.0 / rank)];
        var random = new Random(seed);
        return [.. Enumerable.Range(0, length).Select(_ => ~Array.BinarySearch(bounds, random.NextDouble() * sum))];
    }

    /// <summary>Asserts that the request fails with the given error, changes no data and propagates nothing to replicas.</summary>
    public static void AssertRefused(this TestNode node, string line, string error)
    {
        string before = DataDigest.Of(node.Store);
        _ = node.Propagated;
        RespValue reply = node.Do(line.Split(' '));
        Assert.Equal((true, error), (reply.IsError, reply.Text));
        Assert.Equal(before, DataDigest.Of(node.Store));
        Assert.Empty(node.Propagated);
    }

    private static byte[] Length(ulong value) => value switch
    {
        < 1 << 6 => [(byte)value],
        < 1 << 14 => [(byte)(0x40 | (value >> 8)), (byte)value],
        _ => [0x81, .. BitConverter.GetBytes(value).AsEnumerable().Reverse()],
    };
}
