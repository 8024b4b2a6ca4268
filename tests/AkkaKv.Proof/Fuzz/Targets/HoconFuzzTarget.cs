using System.Text;
using AkkaKv.Hocon;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>Fuzzes the HOCON configuration parser. Each input must be parsed, or be refused with the parser's own exception type.</summary>
internal sealed class HoconFuzzTarget : IFuzzTarget
{
    public const string TargetName = "hocon";

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        ["{", "}", "[", "]", "${", "${?", "}", "+=", "=", ":", ",", "\"", "\"\"\"", "#", "//", "include", "a.b.c", "\\u0041", "\n", "null", "true", "10s",
            "5mb", "${a}", "a = ${a}x", "."];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        var text = new StringBuilder();
        for (int fields = random.Next(1, 5); fields > 0; fields--)
        {
            text.Append((char)random.Next('a', 'e')).Append(random.Next(2) == 0 ? ".b" : "").Append(random.Next(3) switch { 0 => " = ", 1 => " : ", _ => " " });
            Value(text, random, 3);
            text.Append(random.Next(2) == 0 ? "\n" : ", ");
        }
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        try
        {
            HoconValue document = HoconParser.Parse(Encoding.UTF8.GetString(input)).Value;
            foreach (string path in (string[])["a", "a.b", "b", "c.b"])
            {
                path.Split('.').Aggregate((HoconValue?)document, (value, key) => value?.GetObject()?.GetKey(key))?.ToString();
            }
        }
        catch (Exception e) when (e is HoconException or FormatException)
        {
            // The parser refused the input, which is allowed.
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    private static void Value(StringBuilder text, Random random, int depth)
    {
        switch (random.Next(depth > 0 ? 8 : 5))
        {
            case 0:
                text.Append(random.Next(1000));
                break;
            case 1:
                text.Append("\"a\\n\\\"b\"");
                break;
            case 2:
                text.Append("${").Append(random.Next(2) == 0 ? "?" : "").Append((char)random.Next('a', 'e')).Append('}');
                break;
            case 3:
                text.Append("\"\"\"x\"y\"\"\"");
                break;
            case 4:
                text.Append("plain text ").Append(random.Next(10)).Append("ms");
                break;
            case 5:
                text.Append('[');
                for (int items = random.Next(4); items > 0; items--)
                {
                    Value(text, random, depth - 1);
                    text.Append(random.Next(2) == 0 ? "," : "\n");
                }
                text.Append(']');
                break;
            default:
                text.Append("{ ").Append((char)random.Next('a', 'e')).Append(" = ");
                Value(text, random, depth - 1);
                text.Append(" }");
                break;
        }
    }
}
