namespace AkkaKv.Keyspace.Values.Json.Paths;

/// <summary>The kinds of the parts of a compiled path, with the meaning of a <see cref="PathNode"/>'s operands.</summary>
internal enum PathNodeKind : byte
{
    /// <summary>The member whose name is the Second bytes at First in the path's text.</summary>
    Member,

    /// <summary>The element at First; a negative index counts from the end.</summary>
    Element,

    /// <summary>The members or the elements of the list that begins at node First.</summary>
    Union,

    /// <summary>The elements from First to before Second, Number apart.</summary>
    Slice,

    /// <summary>All children.</summary>
    Wildcard,

    /// <summary>The value and all its descendants.</summary>
    Descent,

    /// <summary>The children for which the condition at node First holds.</summary>
    Filter,

    /// <summary>One of the conditions of the list that begins at node First holds.</summary>
    Or,

    /// <summary>All conditions of the list that begins at node First hold.</summary>
    And,

    /// <summary>The term at node First has a value.</summary>
    Exists,

    /// <summary>The first of the comparisons of the terms at the nodes First and Second.</summary>
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    Like,

    /// <summary>The values that the steps from node First select in the tested value.</summary>
    FromCurrent,

    /// <summary>The values that the steps from node First select in the document.</summary>
    FromRoot,

    /// <summary>A string, kept as the name of a <see cref="Member"/> is.</summary>
    Text,

    /// <summary>The integer Number.</summary>
    Integer,

    /// <summary>The double whose bits are Number.</summary>
    Float,

    /// <summary>True if Number is 1.</summary>
    Boolean,
    Null,
}

/// <summary>A step, a condition or a term of a compiled path.</summary>
internal struct PathNode
{
    /// <summary>The end of a list.</summary>
    public const int None = -1;

    public PathNodeKind Kind;

    /// <summary>The node that follows in its list: the next step, or the next operand of a union, an Or or an And.</summary>
    public int Next;
    public int First;
    public int Second;
    public long Number;
}
