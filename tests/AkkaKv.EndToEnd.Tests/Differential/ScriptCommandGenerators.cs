using System.Globalization;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Generates random Lua scripts that call commands with arguments of every kind, reuse replies as arguments, convert values, and raise caught and uncaught
/// errors. No script's result depends on time or on hash table order.
/// </summary>
internal static class ScriptCommandGenerators
{
    private const int ArgumentsMax = 50;

    /// <summary>
    /// Commands that set an expiry. Their numbers are not varied, because a key that expires during a run does so at different moments on the two servers.
    /// </summary>
    private static readonly string[] WithTimes = ["SET", "SETEX", "PSETEX", "GETEX", "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT"];

    private static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] Commands =
        [.. StringCommandGenerators.All, .. ListCommandGenerators.All, .. HashCommandGenerators.All, .. SortedSetCommandGenerators.All];

    public static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] All =
    [
        Eval,
        Eval,
        Eval,
        Eval,
        pool => Command(pool).Arguments,
    ];

    private static IEnumerable<byte[]> Eval(ArgumentPool pool)
    {
        int keys = pool.Random.Next(3);
        int values = pool.Random.Next(4);
        yield return pool.Word(pool.Chance(95) ? "EVAL" : "EVAL_RO");
        yield return ArgumentPool.Bytes(new RandomLuaScriptBuilder(pool).Text());
        yield return ArgumentPool.Bytes(keys.ToString(CultureInfo.InvariantCulture));
        for (int i = 0; i < keys; i++)
        {
            yield return pool.Key();
        }

        for (int i = 0; i < values; i++)
        {
            yield return pool.Value();
        }
    }

    /// <summary>Generates a command whose reply does not depend on when it runs, and that stays within Lua's limit on function arguments.</summary>
    private static DifferentialTestCommand Command(ArgumentPool pool)
    {
        while (true)
        {
            DifferentialTestCommand request = new([.. pool.Pick<Func<ArgumentPool, IEnumerable<byte[]>>>(Commands)(pool)]);
            if (request.Arguments.Length <= ArgumentsMax && !ReplyComparison.IsApproximate(request))
            {
                return request;
            }
        }
    }

    /// <summary>A script being generated; <c>r1</c>, <c>r2</c>, … hold the replies to its commands.</summary>
    private sealed class RandomLuaScriptBuilder(ArgumentPool pool)
    {
        private int _replies;

        /// <summary>A Lua error text with a line feed, for Redis 7.0 only. Redis 8.8 leaves the line feed in its reply, which is invalid RESP.</summary>
        private string TwoLines => pool.Peer == ReferenceServer.Redis70 ? "'a\\nb'" : "'a b'";

        public string Text()
        {
            StringBuilder text = new();
            if (pool.Chance(15))
            {
                text.Append("redis.setresp(").Append(pool.Pick<string>("2", "3")).Append(") ");
            }

            for (int left = pool.Random.Next(1, 6); left > 0; left--)
            {
                text.Append(Statement()).Append(pool.Chance(20) ? '\n' : ' ');
            }

            return text.Append(pool.Chance(90) ? "return " + Result(2) : "").ToString();
        }

        private string Statement() => pool.Random.Next(12) switch
        {
            0 => $"if {Condition()} then {Call()} else {Call()} end",
            1 => $"for i = 1, {pool.Random.Next(4)} do {Call()} end",
            2 => $"local t = {{}} for i = {Integer()}, {Integer()} do t[#t + 1] = i if #t > 5 then break end end",
            3 when pool.Chance(20) => $"if {Condition()} then error({Pick("'x'", "{err='ERR y'}", TwoLines)}) end",
            4 when pool.Chance(20) => $"if {Condition()} then return {Result(1)} end",
            _ => Keep(Call()),
        };

        private string Keep(string call) => $"local r{++_replies} = {call}";

        private string Call()
        {
            StringBuilder text = new(pool.Chance(50) ? "redis.pcall(" : "redis.call(");
            DifferentialTestCommand request = Command(pool);
            int oddity = WithTimes.Contains(request.Name) ? 0 : 15;
            for (int i = 0; i < request.Arguments.Length; i++)
            {
                text.Append(i > 0 ? ", " : "").Append(i > 0 && pool.Chance(oddity) ? Argument() : Literal(request.Arguments[i]));
            }

            return text.Append(')').ToString();
        }

        private string Argument() => pool.Random.Next(10) switch
        {
            0 or 1 => "KEYS[1]",
            2 or 3 => "ARGV[1]",
            4 => "KEYS[2]",
            5 when pool.Chance(30) => Pick("nil", "true", "{}", "ARGV[9]"),
            5 or 6 => TextValue(2),
            _ => Number(2),
        };

        private string Condition() => pool.Random.Next(5) switch
        {
            0 => $"{Number(1)} {Pick("<", "<=", "==", "~=", ">")} {Number(1)}",
            1 => $"{TextValue(1)} {Pick("<", "==", "~=", ">=")} {TextValue(1)}",
            2 => $"not {Reply()}",
            3 => $"type({Reply()}) == {Pick("'table'", "'string'", "'number'", "'boolean'")}",
            _ => Reply(),
        };

        private string Reply() => _replies == 0 ? "KEYS[1]" : $"r{pool.Random.Next(1, _replies + 1)}";

        private string Integer() => pool.Random.Next(-3, 12).ToString(CultureInfo.InvariantCulture);

        private string Number(int depth) => pool.Random.Next(depth > 0 ? 16 : 6) switch
        {
            0 or 1 or 2 => Integer(),
            3 => Pick("3.99", "-1.5", "0.1", "1e15", "2^53", "1/3", "1e20", "-1e-7", "123456789012345678", "0x1F", "100000000000000"),
            4 => "#KEYS",
            5 => "#ARGV",
            6 or 7 => $"({Number(depth - 1)} {Pick("+", "-", "*")} {Number(depth - 1)})",
            8 => $"({Integer()} % {pool.Random.Next(1, 9)})",
            9 => $"math.floor({Number(depth - 1)})",
            10 => $"math.max({Number(depth - 1)}, {Number(depth - 1)})",
            11 => $"#{TextValue(depth - 1)}",
            12 => $"(tonumber({TextValue(depth - 1)}) or 7)",
            13 => $"(tonumber({Reply()}) or 8)",
            14 => $"bit.{Pick("band", "bor", "bxor", "lshift")}({Integer()}, {pool.Random.Next(9)})",
            _ => $"select('#', unpack({{{Integer()}, {Integer()}}}))",
        };

        private string TextValue(int depth) => pool.Random.Next(depth > 0 ? 18 : 4) switch
        {
            0 or 1 => Literal(pool.Value()),
            2 => "(ARGV[1] or 'none')",
            3 => "(KEYS[1] or 'none')",
            4 or 5 => $"({TextValue(depth - 1)} .. {TextValue(depth - 1)})",
            6 => $"({TextValue(depth - 1)} .. {Number(depth - 1)})",
            7 => $"tostring({Number(depth - 1)})",
            8 => $"string.sub({TextValue(depth - 1)}, {Integer()}, {Integer()})",
            9 => $"string.rep({TextValue(depth - 1)}, {pool.Random.Next(4)})",
            10 => $"string.{Pick("upper", "lower", "reverse")}({TextValue(depth - 1)})",
            11 => $"string.format({Pick("'%d'", "'%5.2f'", "'%s'", "'%x'", "'%g'", "'%05d'")}, {Integer()})",
            12 => $"table.concat({{{Number(depth - 1)}, {TextValue(depth - 1)}, {Number(depth - 1)}}}, ',')",
            13 => $"redis.sha1hex({TextValue(depth - 1)})",
            14 => $"cjson.encode({{{Number(0)}, {Literal(pool.Letters(3))}}})",
            15 => $"tostring(cmsgpack.unpack(cmsgpack.pack({Pick(TextValue(depth - 1), Number(depth - 1))})))",
            16 => $"(string.gsub({TextValue(depth - 1)}, {Pick("'%a'", "'.'", "'[0-9]+'", "'a+'")}, {Pick("'x'", "'%0%0'", "''")}))",
            _ => $"type({Reply()})",
        };

        private string Result(int depth) => pool.Random.Next(depth > 0 ? 14 : 8) switch
        {
            0 or 1 or 2 => Reply(),
            3 => Number(2),
            4 => TextValue(2),
            5 => Pick("true", "false", "nil", "{}"),
            6 => $"tostring({Number(2)})",
            7 => Condition(),
            8 => $"{{ok={TextValue(1)}}}",
            9 => $"{{err={TextValue(1)}}}",
            10 => $"{{double={Pick("1.5", "3", "-0.1", "1e20")}}}",
            11 => $"{{map={{[{Literal(pool.Letters(2))}]={Result(depth - 1)}}}}}",
            12 => $"{{{Result(depth - 1)}, {Result(depth - 1)}, {Result(depth - 1)}}}",
            _ => $"{{{Result(depth - 1)}, {Result(depth - 1)}}}",
        };

        private string Pick(params ReadOnlySpan<string> from) => pool.Pick(from);

        /// <summary>An argument as a string of Lua, or as a number if it is one.</summary>
        private string Literal(byte[] bytes)
        {
            if (bytes.Length is > 0 and < 9 && bytes[0] != '0' && bytes.All(digit => char.IsAsciiDigit((char)digit)) && pool.Chance(50))
            {
                return Encoding.ASCII.GetString(bytes);
            }

            StringBuilder text = new("'");
            foreach (byte value in bytes)
            {
                text.Append(char.IsAsciiLetterOrDigit((char)value) || " -+.:_*?^#[]{}()".Contains((char)value) ? ((char)value).ToString() : $"\\{value:d3}");
            }

            return text.Append('\'').ToString();
        }
    }
}
