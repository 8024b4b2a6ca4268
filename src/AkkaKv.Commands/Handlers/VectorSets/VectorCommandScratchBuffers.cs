using AkkaKv.Commands.Handlers.VectorSets.Filtering;
using AkkaKv.Modules.VectorSets;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>Per-thread buffers for the vector set commands. No state carries over from one command to the next.</summary>
internal sealed class VectorCommandScratchBuffers
{
    private float[] _input = [];
    private float[] _projected = [];

    private VectorCommandScratchBuffers() => Evaluator = new FilterEvaluator(Filter);

    [field: ThreadStatic]
    public static VectorCommandScratchBuffers ForCurrentThread => field ??= new VectorCommandScratchBuffers();

    public CompiledFilterExpression Filter { get; } = new();

    public FilterEvaluator Evaluator { get; }

    /// <summary>The ranks that VRANDMEMBER has drawn.</summary>
    public HashSet<int> Drawn { get; } = [];

    /// <summary>
    /// Returns the reusable buffer for a command's input vector. Each call returns the same memory, so a command can use only one such vector at a time.
    /// </summary>
    public Span<float> Vector(int dimensions) => EnsureLength(ref _input, dimensions);

    public Span<float> Project(ReadOnlySpan<float> vector, int dimensions)
    {
        Span<float> projected = EnsureLength(ref _projected, dimensions);
        VectorProjection.Apply(vector, projected);
        return projected;
    }

    private static Span<float> EnsureLength(ref float[] buffer, int length)
    {
        buffer = buffer.Length < length ? new float[length] : buffer;
        return buffer.AsSpan(0, length);
    }
}
