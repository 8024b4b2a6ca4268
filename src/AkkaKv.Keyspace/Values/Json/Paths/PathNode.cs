namespace AkkaKv.Keyspace.Values.Json.Paths;

/// <summary>The kinds of the parts of a compiled path, with the meaning of a <see cref="PathNode"/>'s operands.</summary>
internal enum PathNodeKind : byte
{
    /// <summary>A path step that selects an object member. The operands First and Second are the offset and length of the name in the path's text.</summary>
    Member,

    /// <summary>A path step that selects the array element whose index is the operand First; a negative index counts from the end.</summary>
    Element,

    /// <summary>A path step that selects several members or elements, given by the list that begins at node First.</summary>
    Union,

    /// <summary>A path step that selects an array slice. The operands First, Second and Number are its start, exclusive end and stride.</summary>
    Slice,

    /// <summary>A path step that selects all elements or members.</summary>
    Wildcard,

    /// <summary>A path step that selects a value and all its descendants.</summary>
    Descent,

    /// <summary>A path step that selects the children that satisfy the filter condition at node First.</summary>
    Filter,

    /// <summary>A filter condition that holds if any condition in the list starting at node First holds.</summary>
    Or,

    /// <summary>A filter condition that holds if all conditions in the list starting at node First hold.</summary>
    And,

    /// <summary>A filter condition that holds if the term at node First has a value.</summary>
    Exists,

    /// <summary>A filter's equality test. This and the following comparisons apply to the terms at the nodes First and Second.</summary>
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    Like,

    /// <summary>A filter term: the path that starts at node First, applied to the value being tested (<c>@</c>).</summary>
    FromCurrent,

    /// <summary>A filter term: the path that starts at node First, applied to the document's root (<c>$</c>).</summary>
    FromRoot,

    /// <summary>A string literal in a filter, stored like the name of a <see cref="Member"/> step.</summary>
    Text,

    /// <summary>An integer literal in a filter, stored in the node's Number field.</summary>
    Integer,

    /// <summary>A float literal in a filter, whose bits are stored in the node's Number field.</summary>
    Float,

    /// <summary>A boolean literal in a filter: true if the node's Number field is 1.</summary>
    Boolean,
    Null,
}

/// <summary>A step, a condition or a term of a compiled path.</summary>
internal struct PathNode
{
    /// <summary>The node index that marks the end of a list of path nodes.</summary>
    public const int None = -1;

    public PathNodeKind Kind;

    /// <summary>The node that follows in its list: the next step, or the next operand of a union, an Or or an And.</summary>
    public int Next;
    public int First;
    public int Second;
    public long Number;
}
