using System.Runtime.InteropServices;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;

namespace AkkaKv.Commands.Handlers.Json;

/// <summary>Per-thread buffers for the JSON commands. No state carries over from one command to the next.</summary>
internal sealed class JsonCommandBuffers
{
    private const int KeptLength = 4096;

    private readonly List<JsonValue> _values = [];
    private readonly List<long> _numbers = [];
    private readonly List<int> _positions = [];
    private readonly EditStableJsonLocations _namedLocations = new();
    private bool _hasUsedLists;

    [field: ThreadStatic]
    public static JsonCommandBuffers ForCurrentThread => field ??= new JsonCommandBuffers();

    public JsonPath Path { get; } = new();

    public JsonPathEvaluator Evaluator { get; } = new();

    public JsonParser Parser { get; } = new();

    public JsonWriter Writer { get; } = new();

    /// <summary>Whether the running command has already accessed a JSON document.</summary>
    public bool HasDocument { get; set; }

    /// <summary>Whether the running command has edited a JSON document and has not yet reported the change to the engine.</summary>
    public bool HasEdited { get; set; }

    public List<int> Positions => MarkUsed(_positions);

    public EditStableJsonLocations NamedLocations => MarkUsed(_namedLocations);

    /// <summary>Returns a reused buffer of JSON values, all initially missing. A command can use one such buffer at a time.</summary>
    public Span<JsonValue> Values(int count) => Filled(_values, count, default);

    /// <summary>Returns a reused buffer of numbers. Each call overwrites the buffer that the previous call returned.</summary>
    public Span<long> Numbers(int count, long initial) => Filled(_numbers, count, initial);

    /// <summary>Resets the JSON buffers at the end of a command, and releases those that have grown large.</summary>
    public void Reset()
    {
        (HasDocument, HasEdited) = (false, false);
        Parser.Reset();
        Writer.Reset();
        Path.Trim();
        Evaluator.Trim();
        if (_hasUsedLists)
        {
            _hasUsedLists = false;
            _namedLocations.Clear();
            Empty(_values);
            Empty(_numbers);
            Empty(_positions);
        }
    }

    private static void Empty<T>(List<T> list)
    {
        list.Clear();
        list.Capacity = Math.Min(list.Capacity, KeptLength);
    }

    private T MarkUsed<T>(T buffer)
    {
        _hasUsedLists = true;
        return buffer;
    }

    private Span<T> Filled<T>(List<T> list, int count, T initial)
    {
        CollectionsMarshal.SetCount(MarkUsed(list), count);
        Span<T> items = CollectionsMarshal.AsSpan(list);
        items.Fill(initial);
        return items;
    }
}
