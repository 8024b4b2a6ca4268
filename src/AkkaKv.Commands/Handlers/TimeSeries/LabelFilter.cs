using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>A condition on one label: <c>l=v</c>, <c>l!=v</c>, <c>l=(a,b)</c>, <c>l!=(a,b)</c>, <c>l=</c> (absent) or <c>l!=</c> (present).</summary>
/// <param name="Name">The label's name.</param>
/// <param name="Values">The listed values; null if the filter asks only whether the label is present.</param>
/// <param name="IsNegated">Whether the operator is <c>!=</c>.</param>
internal sealed record LabelFilter(byte[] Name, HashSet<byte[]>? Values, bool IsNegated)
{
    /// <summary>Whether the index can list the series that pass.</summary>
    public bool IsMatcher => Values is not null && !IsNegated;

    /// <summary>Parses a filter; null if the text is none.</summary>
    public static LabelFilter? Parse(ReadOnlySpan<byte> text)
    {
        int equals = text.IndexOf((byte)'=');
        bool isNegated = equals > 0 && text[equals - 1] == '!';
        ReadOnlySpan<byte> name = text[..Math.Max(0, isNegated ? equals - 1 : equals)];
        ReadOnlySpan<byte> value = text[(equals + 1)..];
        if (name.IsEmpty || (value.StartsWith((byte)'(') && !value.EndsWith((byte)')')))
        {
            return null;
        }

        HashSet<byte[]>? values = value.IsEmpty ? null : new(ByteKeyComparer.Instance);
        if (value is [(byte)'(', .. var list, _])
        {
            foreach (Range item in list.Split((byte)','))
            {
                values!.Add(list[item].ToArray());
            }
        }
        else
        {
            values?.Add(value.ToArray());
        }

        return new LabelFilter(name.ToArray(), values, isNegated);
    }

    public bool Passes(LabelSet labels)
    {
        bool isFound = false;
        while (!isFound && labels.MoveNext())
        {
            isFound = labels.Name.SequenceEqual(Name) && (Values?.GetAlternateLookup<ReadOnlySpan<byte>>().Contains(labels.Value) ?? true);
        }

        return isFound == (Values is null ? IsNegated : !IsNegated);
    }
}
