using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Searches;

/// <summary>A server with indexed hashes that each have a tag, a number and a text. Ten documents share a tag, and the numbers are consecutive.</summary>
internal sealed class SampleIndex : IDisposable
{
    public const int Matches = 10;

    private const int Words = 8;
    private const int Vocabulary = 10_000;
    private const int RequestsPerTurn = 2000;

    private readonly RespConnection _connection;
    private readonly Random _random = new(1);

    public SampleIndex(ServerProcess server, int count)
    {
        (Server, _connection, Count) = (server, new RespConnection(server.Port), count);
        _connection.SendMany(count, (request, index) => Write(request, index, index));
    }

    public int Count { get; }

    public ServerProcess Server { get; }

    /// <summary>Creates the index, and returns when it has all documents.</summary>
    public void Build()
    {
        _connection.Call("FT.CREATE docs PREFIX 1 doc: SCHEMA tag TAG number NUMERIC text TEXT");
        while (!_connection.Call("FT.INFO docs").Contains("indexing :0", StringComparison.Ordinal))
        {
            Thread.Sleep(20);
        }
    }

    public void Call(string request) => _connection.Call(request);

    /// <summary>
    /// Measures the server's CPU time per search query, in microseconds. The callback builds a query that matches ten consecutive documents, given the number
    /// of the first.
    /// </summary>
    public double MeasureQuery(Func<int, string> query) => Measure(
        request => request.Add("FT.SEARCH"u8).Add("docs"u8).Add(query(Matches * _random.Next(Count / Matches))),
        (_, reply) =>
        {
            if (!reply.StartsWith($":{Matches} ", StringComparison.Ordinal))
            {
                throw new InvalidOperationException($"A query did not match {Matches} documents: {reply}");
            }
        });

    /// <summary>Microseconds for an HSET that changes all fields of a document.</summary>
    public double MeasureWrite() => Measure(request => Write(request, _random.Next(Count), _random.Next(Count)), read: null);

    public void Dispose()
    {
        _connection.Dispose();
        Server.Dispose();
    }

    private double Measure(Action<RespRequest> write, Action<int, string>? read)
    {
        var before = Server.ProcessorTime;
        _connection.SendMany(RequestsPerTurn, (request, _) => write(request), read);
        return (Server.ProcessorTime - before).TotalMicroseconds / RequestsPerTurn;
    }

    private void Write(RespRequest request, int document, int number) => request
        .Add("HSET"u8).Add($"doc:{document}").Add("tag"u8).Add($"t{number / Matches}").Add("number"u8).Add($"{number}")
        .Add("text"u8).Add(string.Join(' ', Enumerable.Range(0, Words).Select(_ => $"word{_random.Next(Vocabulary)}")));
}
