using System.Text;
using System.Text.Json;
using AkkaKv.Commands.Handlers.VectorSets.Filtering;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands.VectorSets;

/// <summary>The language of VSIM's FILTER.</summary>
[Collection(AllocationTestCollection.Name)]
public sealed class VectorSetFilterExpressionTests
{
    private const string Attributes = """
        { "skip": {"n": 1, "}": ["]"]}, "n": 5, "n": 6, "s": "hello", "z": null, "t": true, "a": [1, "x", "q\"", [2, []]], "e": "", "q": "a\"b", "h": "0x10", "o": [{}] }
        """;

    private static readonly (string Text, int Level, Func<double, double, double> Apply)[] Operators =
    [
        ("or", 1, (a, b) => Truth(a != 0 || b != 0)), ("&&", 2, (a, b) => Truth(a != 0 && b != 0)), ("==", 3, (a, b) => Truth(a == b)),
        ("!=", 3, (a, b) => Truth(a != b)),
        ("<", 3, (a, b) => Truth(a < b)), ("<=", 3, (a, b) => Truth(a <= b)), (">", 3, (a, b) => Truth(a > b)), (">=", 3, (a, b) => Truth(a >= b)),
        ("+", 4, (a, b) => a + b), ("-", 4, (a, b) => a - b), ("*", 5, (a, b) => a * b), ("/", 5, (a, b) => a / b), ("%", 5, (a, b) => a % b),
        ("**", 6, Math.Pow),
    ];

    private readonly CompiledFilterExpression _program = new();
    private readonly FilterEvaluator _evaluator;

    public VectorSetFilterExpressionTests() => _evaluator = new FilterEvaluator(_program);

    [Theory]
    [InlineData(".n == 5 and .t == 1 and .z == null", true)]
    [InlineData(".z == 0", false)]
    [InlineData("null or .e or 0", false)]
    [InlineData("'ell' in .s and '' in .e and .s in \"say hello\"", true)]
    [InlineData("5 in '5'", false)]
    [InlineData("'x' in .a and 1 in .a and 'q\"' in .a and .n in ['5',]", true)]
    [InlineData("2 in .a", false)]
    [InlineData("1 or .missing", false)]
    [InlineData("1 or .skip", false)]
    [InlineData("1 or .o", false)]
    [InlineData(".h == 16 and .s == 0", true)]
    [InlineData(".q == 'a\"b'", true)]
    [InlineData(".q == \"a\\\"b\"", false)]
    [InlineData("2**3**2 == 512 && !0 + 1 == 2", true)]
    [InlineData(".n -1 == 4 and (.n)-1 == 4 and 2 * -1 < 0", true)]
    [InlineData(".n-1", false)]
    public void A_filter_means_what_it_means_in_Redis(string filter, bool expected) => Assert.Equal(expected, Matches(filter, Attributes));

    [Theory]
    [InlineData("", "")]
    [InlineData("1 +", "1 +")]
    [InlineData("(1", "(1")]
    [InlineData("1) + 2", "1) + 2")]
    [InlineData(".a.b", ".a.b")]
    [InlineData("-.n", "-.n")]
    [InlineData("'abc", "'abc")]
    [InlineData(".t == true", ".t == true")]
    [InlineData("1 + @ 2", "@ 2")]
    [InlineData("1 + foo 2", " 2")]
    [InlineData("1e-1", "-1")]
    [InlineData("[1,2 3]", "3]")]
    [InlineData(".n in [null]", "null]")]
    public void A_syntax_error_is_where_Redis_finds_it(string filter, string near)
    {
        Assert.Equal(FilterCompileError.Syntax, _program.Compile(Encoding.UTF8.GetBytes(filter), out int errorAt));
        Assert.Equal(near, filter[errorAt..]);
    }

    [Fact]
    public void A_filter_is_accepted_up_to_each_limit_and_refused_beyond_it()
    {
        Check(CompiledFilterExpression.LengthMax - 2, FilterCompileError.TooLong, length => $"'{new string('x', length)}'");
        Check(CompiledFilterExpression.DepthMax, FilterCompileError.TooDeep, depth => $"{new string('(', depth)}1{new string(')', depth)}");
        Check(CompiledFilterExpression.DepthMax, FilterCompileError.TooDeep, depth => $"{new string('!', depth)}1");
        Check(CompiledFilterExpression.DepthMax + 1, FilterCompileError.TooDeep, count => string.Join("**", Enumerable.Repeat(1, count)));
        Check(CompiledFilterExpression.TokensMax / 2, FilterCompileError.TooManyTokens, count => string.Join('+', Enumerable.Repeat(".n", count)));

        void Check(int limit, FilterCompileError problem, Func<int, string> filter)
        {
            Assert.True(Matches(filter(limit), Attributes));
            Assert.Equal(problem, _program.Compile(Encoding.UTF8.GetBytes(filter(limit + 1)), out _));
        }
    }

    [Fact]
    public void Attributes_of_any_depth_are_read_without_recursion() =>
        Assert.True(Matches("1 in .a", $$"""{"a":[{{new string('[', 200_000)}}{{new string(']', 200_000)}},1]}"""));

    [Fact]
    public void Attributes_that_are_cut_anywhere_match_only_once_the_field_is_complete()
    {
        int complete = Attributes.IndexOf(", \"e\"", StringComparison.Ordinal);
        Assert.All(Enumerable.Range(0, Attributes.Length), length => Assert.Equal(length >= complete, Matches("'x' in .a", Attributes[..length])));
    }

    [Fact]
    public void A_random_expression_with_only_the_necessary_parentheses_has_the_value_of_its_tree()
    {
        var random = new Random(1);
        for (int round = 0; round < 2000; round++)
        {
            (string text, _, double value) = Expression(random, depth: 4);
            string filter = double.IsNaN(value) ? $"({text}) != ({text})" : $"({text}) == .value";
            Assert.True(Matches(filter, FormattableString.Invariant($$"""{"n":5,"value":"{{value:R}}"}""")), $"{text} is {value}");
        }
    }

    [Fact]
    public void A_field_is_found_among_random_members_that_contain_its_name()
    {
        var random = new Random(2);
        for (int round = 0; round < 500; round++)
        {
            var members = Enumerable.Range(0, random.Next(5)).ToDictionary(index => $"m{index}", _ => Value(depth: 3));
            members["n"] = round;
            Assert.True(Matches($".n == {round}", JsonSerializer.Serialize(members).Replace("\\u0022", "\\\"", StringComparison.Ordinal)));
        }

        object? Value(int depth) => random.Next(depth == 0 ? 4 : 6) switch
        {
            0 => null,
            1 => random.NextDouble() * -1e-9,
            2 => random.Next(2) == 0,
            3 => new string(random.GetItems<char>("\"\\{}[],:n", 6)),
            4 => new[] { Value(depth - 1), Value(depth - 1) },
            _ => new Dictionary<string, object?> { ["n"] = Value(depth - 1) },
        };
    }

    [Fact]
    public void Compiling_and_evaluating_allocate_nothing()
    {
        (byte[] filter, byte[] attributes) = ([.. "(.n ** 2 > 3.5 and 'q\"' in .a) && .q in ['x', 'a\"b'] and .h > 1"u8], Encoding.UTF8.GetBytes(Attributes));
        Assert.Equal(
            0, ManagedAllocationMeter.TakenBy(() => Assert.True(_program.Compile(filter, out _) == FilterCompileError.None && _evaluator.Accepts(attributes))));
    }

    private static double Truth(bool value) => value ? 1 : 0;

    private static (string Text, int Level, double Value) Expression(Random random, int depth)
    {
        const int OperandLevel = 7;
        (int kind, int number) = (random.Next(depth == 0 ? 2 : 8), random.Next(-3, 4));
        if (kind < 2)
        {
            return kind == 0 ? (".n", OperandLevel, 5) : (FormattableString.Invariant($"{number}"), OperandLevel, number);
        }

        var left = Expression(random, depth - 1);
        if (kind == 2)
        {
            return ($"not {Within(left, OperandLevel)}", OperandLevel, Truth(left.Value == 0));
        }

        var right = Expression(random, depth - 1);
        var (text, level, apply) = Operators[random.Next(Operators.Length)];
        int fromRight = text == "**" ? 1 : 0;
        return ($"{Within(left, level + fromRight)} {text} {Within(right, level + 1 - fromRight)}", level, apply(left.Value, right.Value));

        static string Within((string Text, int Level, double Value) part, int level) => part.Level < level ? $"({part.Text})" : part.Text;
    }

    private bool Matches(string filter, string attributes)
    {
        Assert.Equal(FilterCompileError.None, _program.Compile(Encoding.UTF8.GetBytes(filter), out _));
        return _evaluator.Accepts(Encoding.UTF8.GetBytes(attributes));
    }
}
