using System.Text;

namespace AkkaKv.Definitions.Table;

/// <summary>One argument of a command, as COMMAND DOCS describes it.</summary>
public sealed record CommandArgument
{
    /// <summary>The argument's name in COMMAND DOCS.</summary>
    public required string Name { get; init; }

    /// <summary>The argument's type, as COMMAND DOCS names it.</summary>
    public required string Type { get; init; }

    /// <summary>
    /// The keyword that precedes the argument's value, such as EX, or that is the whole argument; null if there is none. An empty keyword stands for the
    /// literal argument <c>""</c>.
    /// </summary>
    public string? Token { get; init; }

    /// <summary>The index of the command's key specification that locates this argument; -1 if the argument is not a key.</summary>
    public int KeySpec { get; init; } = -1;

    /// <summary>The Redis version that introduced the argument; empty if it is as old as its command.</summary>
    public string Since { get; init; } = "";

    /// <summary>The version in which the argument was deprecated; empty if it is not.</summary>
    public string DeprecatedSince { get; init; } = "";

    /// <summary>Whether the argument is optional.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Whether the argument may be repeated.</summary>
    public bool IsMultiple { get; init; }

    /// <summary>Whether the argument's keyword is repeated with each repetition of the argument.</summary>
    public bool RepeatsToken { get; init; }

    /// <summary>The nested arguments: the members of a block argument, or the alternatives of a oneof argument.</summary>
    public IReadOnlyList<CommandArgument> Parts { get; init; } = [];

    /// <summary>Whether the command argument has the type <c>oneof</c>: a choice of one of its nested arguments.</summary>
    public bool IsChoice => Type == CommandSyntax.Choice;

    /// <summary>The argument in usage notation, such as <c>[EX &lt;seconds&gt; | KEEPTTL]</c>.</summary>
    public string Usage
    {
        get
        {
            var text = new StringBuilder();
            if (Token is not null)
            {
                text.Append(Token.Length == 0 ? "\"\"" : Token);
            }

            string value = Type == CommandSyntax.PureToken ? ""
                : Parts.Count == 0 ? $"<{Name}>"
                : string.Join(IsChoice ? " | " : " ", Parts.Select(part => part.Usage));
            if (text.Length > 0 && value.Length > 0)
            {
                text.Append(' ');
            }

            text.Append(IsChoice && Parts.Count > 1 && !IsOptional ? $"({value})" : value);
            if (IsMultiple)
            {
                text.Append(" ...");
            }

            return IsOptional ? $"[{text}]" : text.ToString();
        }
    }
}
