namespace AkkaKv.Definitions.Table;

/// <summary>Which elements of a collection a command accesses, as far as can be told from the request alone.</summary>
public enum TouchedElements
{
    /// <summary>The command touches no element, all elements, or elements that only its handler can determine.</summary>
    Unknown,

    /// <summary>The command touches the element named by the argument after the key.</summary>
    Named,

    /// <summary>The command touches the element named by its last argument.</summary>
    NamedLast,

    /// <summary>The command accesses a randomly chosen element of the collection at its key.</summary>
    Random,

    /// <summary>The command touches the lowest-scored element of a sorted set.</summary>
    Lowest,

    /// <summary>The command touches the highest-scored element of a sorted set.</summary>
    Highest,
}
