using System.Text;
using AkkaKv.Commands.Handlers.VectorSets.Filtering;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes VSIM filter expressions. The input is a filter, a line feed and an element's attributes. A filter must either be rejected with a valid error
/// position, or never be true at the same time as its negation.
/// </summary>
internal sealed class VectorFilterFuzzTarget : IFuzzTarget
{
    public const string TargetName = "vectorfilter";

    private static readonly string[] Operands = [".a", ".b", ".c", "1", "-2.5", "1e3", "'x'", "\"a\\\"\"", "''", "null", "[1, 'x']", "[]"];
    private static readonly string[] Operators = ["or", "&&", "==", "!=", "<", ">=", "in", "+", "-", "*", "/", "%", "**"];
    private static readonly string[] Values = ["1", "-2e-3", "\"x\"", "\"1\"", "\"a\\\"\\n\"", "true", "null", "[1, \"\\\\\", [[], 2]]", "{\"a\": \"}\"}"];

    private readonly CompiledFilterExpression _program = new();
    private readonly FilterEvaluator _evaluator;

    public VectorFilterFuzzTarget() => _evaluator = new FilterEvaluator(_program);

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => [.. Operands, .. Operators, .. Values, "!", "not ", "(", ")", "[", "]", "{", "}", ",", ":", "\\", "\"", " ", "\n"];

    /// <inheritdoc/>
    public byte[] Generate(Random random) =>
        Encoding.UTF8.GetBytes(
            $"{Expression(random, depth: 4)}\n{{{string.Join(", ", "abc".Select(name => $"\"{name}\": {Values[random.Next(Values.Length)]}"))}}}");

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        int split = input.AsSpan().IndexOf((byte)'\n');
        byte[] filter = split < 0 ? input : input[..split];
        byte[] attributes = input[(split + 1)..];
        if (_program.Compile(filter, out int errorAt) != FilterCompileError.None)
        {
            if (errorAt < 0 || errorAt > filter.Length)
            {
                throw new FuzzFindingException("the error is outside of the filter");
            }

            return;
        }

        _evaluator.Begin(elements: 2);
        bool matches = _evaluator.Accepts(attributes);
        FilterCompileError problem = _program.Compile([.. "!("u8, .. filter, .. ")"u8], out _);
        if (problem == FilterCompileError.Syntax)
        {
            throw new FuzzFindingException("a filter cannot be negated");
        }

        if (problem == FilterCompileError.None && _evaluator.Accepts(attributes) && matches)
        {
            throw new FuzzFindingException("a filter and its negation are both true");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _evaluator.Trim();

    private static string Expression(Random random, int depth) => random.Next(depth == 0 ? 1 : 5) switch
    {
        0 => Operands[random.Next(Operands.Length)],
        1 => $"{(random.Next(2) == 0 ? "!" : "")}({Expression(random, depth - 1)})",
        _ => $"{Expression(random, depth - 1)} {Operators[random.Next(Operators.Length)]} {Expression(random, depth - 1)}",
    };
}
