using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Vectors;

/// <summary>
/// A server in the vector search benchmark. It indexes vectors in an HNSW graph built with M=16 and EF=200, and answers pipelined queries for the ten nearest
/// neighbours.
/// </summary>
internal abstract class VectorBenchmarkServer(ServerProcess server, float[][] queries) : IDisposable
{
    protected const int Neighbours = 10;

    private const double RecallGoal = 0.95;
    private const int EfMax = 2000;

    // The number of vectors in a warm-up collection. It is built first, so that one-off allocations, mainly by the JIT compiler, are not counted as the memory
    // used by vectors.
    private const int WarmUpCount = 3000;

    private int _ef;
    private double _recall;

    /// <summary>The name of the command with which the server is queried.</summary>
    public abstract string Command { get; }

    public double BuildSeconds { get; private set; }

    public double Resident { get; private set; }

    public double Used { get; private set; }

    public string[] Cells => [$"{server.Name}, {Command}", $"{BuildSeconds:F1}", $"{Resident:N0} ({Used:N0})", $"{_ef}", $"{_recall:F3}"];

    protected RespConnection Connection { get; } = new(server.Port);

    protected ServerProcess Server => server;

    private long UsedMemory => Connection.InfoNumber("memory", "used_memory") ?? 0;

    public void Build(float[][] vectors)
    {
        Fill("warm", vectors[..Math.Min(WarmUpCount, vectors.Length)]);
        var (usedBefore, residentBefore) = (UsedMemory, server.ResidentBytes);
        BuildSeconds = Fill("item", vectors).TotalSeconds;
        Used = (UsedMemory - usedBefore) / (double)vectors.Length;
        Resident = (server.ResidentBytes - residentBefore) / (double)vectors.Length;
    }

    /// <param name="truth">The names of the nearest vectors of each query.</param>
    public void ChooseEf(string[][] truth)
    {
        for (_ef = Neighbours; ; _ef += 1 + (_ef / 32))
        {
            var found = 0;
            Ask((request, query) => WriteQuery(request, query, _ef), (index, reply) => found += reply.Split(' ').Count(truth[index].Contains));
            _recall = found / (double)truth.Sum(names => names.Length);
            if (_recall >= RecallGoal || _ef >= EfMax)
            {
                return;
            }
        }
    }

    public void WarmUp() => server.WarmUp(() => MeasureRate());

    public double MeasureRate()
    {
        var clock = Stopwatch.StartNew();
        Ask((request, query) => WriteQuery(request, query, _ef), read: null);
        return queries.Length / clock.Elapsed.TotalSeconds;
    }

    public void Dispose()
    {
        Connection.Dispose();
        server.Dispose();
    }

    protected static ReadOnlySpan<byte> Bytes(float[] vector) => MemoryMarshal.AsBytes<float>(vector);

    /// <summary>Builds a collection whose vectors are called <c>name:0</c> and so on, and returns how long it took until its graph was complete.</summary>
    protected abstract TimeSpan Fill(string name, float[][] vectors);

    /// <summary>Writes a nearest-neighbour query against the vector collection named "item".</summary>
    protected abstract void WriteQuery(RespRequest request, float[] query, int ef);

    protected void Ask(Action<RespRequest, float[]> write, Action<int, string>? read) =>
        Connection.SendMany(queries.Length, (request, index) => write(request, queries[index]), read);
}

/// <summary>A server that keeps the vectors in a vector set. Queries use NOTHREAD, so that Redis does not start a thread for each.</summary>
internal sealed class VectorSetBenchmarkServer(ServerProcess server, float[][] queries, string quantization) : VectorBenchmarkServer(server, queries)
{
    public override string Command => "VSIM";

    /// <summary>Returns the names of the true nearest vectors for each query, found by an exact scan.</summary>
    public string[][] Scan()
    {
        List<string[]> truth = [];
        Ask((request, query) => Begin(request, query).Add("TRUTH"u8), (_, reply) => truth.Add(reply.Split(' ')));
        return [.. truth];
    }

    protected override TimeSpan Fill(string name, float[][] vectors)
    {
        var clock = Stopwatch.StartNew();
        Connection.SendMany(vectors.Length,
            (request, index) => request.Add("VADD"u8).Add(name).Add("FP32"u8).Add(Bytes(vectors[index])).Add($"{name}:{index}").Add(quantization));
        return clock.Elapsed;
    }

    protected override void WriteQuery(RespRequest request, float[] query, int ef) => Begin(request, query).Add("EF"u8).Add($"{ef}").Add("NOTHREAD"u8);

    private static RespRequest Begin(RespRequest request, float[] query) => request.Add("VSIM"u8).Add("item"u8).Add("FP32"u8).Add(Bytes(query));
}

/// <summary>A server that keeps the vectors in hashes, indexed by an HNSW field of FLOAT32.</summary>
internal sealed class VectorIndexBenchmarkServer(ServerProcess server, float[][] queries) : VectorBenchmarkServer(server, queries)
{
    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(50);

    public override string Command => "FT.SEARCH";

    protected override TimeSpan Fill(string name, float[][] vectors)
    {
        const int quietGlancesMin = 10;
        var clock = Stopwatch.StartNew();
        Connection.Call($"FT.CREATE {name} PREFIX 1 {name}: SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM {vectors[0].Length} DISTANCE_METRIC COSINE");
        Connection.SendMany(vectors.Length, (request, index) => request.Add("HSET"u8).Add($"{name}:{index}").Add("v"u8).Add(Bytes(vectors[index])));

        // The server links vectors into the graph whenever it has no requests, so the graph is complete when the server becomes idle.
        var busyUntil = clock.Elapsed;
        for (var quietGlances = 0; quietGlances < quietGlancesMin;)
        {
            var before = Server.ProcessorTime;
            Thread.Sleep(Glance);
            (quietGlances, busyUntil) = Server.ProcessorTime - before > Glance / 5 ? (0, clock.Elapsed) : (quietGlances + 1, busyUntil);
        }

        return busyUntil;
    }

    protected override void WriteQuery(RespRequest request, float[] query, int ef) => request
        .Add("FT.SEARCH"u8).Add("item"u8).Add($"*=>[KNN {Neighbours} @v $q EF_RUNTIME {ef}]").Add("NOCONTENT"u8)
        .Add("PARAMS"u8).Add("2"u8).Add("q"u8).Add(Bytes(query)).Add("DIALECT"u8).Add("2"u8);
}
