namespace AkkaKv.Commands.Table;

/// <summary>Which elements of its key's value a command touches, as far as its request tells.</summary>
public enum TouchedElements
{
    /// <summary>No element, all elements, or elements that only the handler can determine.</summary>
    Unknown,

    /// <summary>The element named by the argument after the key.</summary>
    Named,

    /// <summary>The element named by the last argument.</summary>
    NamedLast,

    /// <summary>A random element.</summary>
    Random,

    /// <summary>The lowest-scored element of a sorted set.</summary>
    Lowest,

    /// <summary>The highest-scored element of a sorted set.</summary>
    Highest,
}
