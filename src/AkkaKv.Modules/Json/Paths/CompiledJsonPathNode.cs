namespace AkkaKv.Modules.Json.Paths;

/// <summary>
/// The node types in the syntax tree of a compiled JSON path. The type determines what the fields of a <see cref="CompiledJsonPathNode"/> mean.
/// </summary>
internal enum PathNodeKind : byte
{
    /// <summary>
    /// A JSONPath step that selects an object member by name. The fields <c>First</c> and <c>Second</c> hold the name's offset and length in the path's text.
    /// </summary>
    Member,

    /// <summary>A JSONPath step that selects an array element. The <c>First</c> field holds the array index; a negative index counts from the end.</summary>
    Element,

    /// <summary>A JSONPath step that selects several members or elements. The <c>First</c> field is the index of the first selector in its list.</summary>
    Union,

    /// <summary>
    /// A JSONPath step that selects an array slice. The fields <c>First</c>, <c>Second</c> and <c>Number</c> hold its start, exclusive end and stride.
    /// </summary>
    Slice,

    /// <summary>A JSONPath wildcard step, which selects all elements of an array or all members of an object.</summary>
    Wildcard,

    /// <summary>A JSONPath recursive descent step, which selects a value and all its descendants.</summary>
    Descent,

    /// <summary>A JSONPath step that selects the children that satisfy a filter condition. The <c>First</c> field is the condition's index.</summary>
    Filter,

    /// <summary>A JSONPath filter's logical OR. The <c>First</c> field is the index of the first condition in its list of operands.</summary>
    Or,

    /// <summary>A JSONPath filter's logical AND. The <c>First</c> field is the index of the first condition in its list of operands.</summary>
    And,

    /// <summary>A JSONPath filter's existence test, which is true if its operand has a value. The <c>First</c> field is the operand's index.</summary>
    Exists,

    /// <summary>
    /// A JSONPath filter's equality test. As in all comparisons, the fields <c>First</c> and <c>Second</c> are the indexes of the two operands.
    /// </summary>
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    Like,

    /// <summary>
    /// A JSONPath filter operand that is a path from the value being tested (<c>@</c>). The <c>First</c> field is the index of the path's first step.
    /// </summary>
    FromCurrent,

    /// <summary>
    /// A JSONPath filter operand that is a path from the document's root (<c>$</c>). The <c>First</c> field is the index of the path's first step.
    /// </summary>
    FromRoot,

    /// <summary>
    /// A string literal in a JSONPath filter. As for a <see cref="Member"/> step, the fields <c>First</c> and <c>Second</c> hold its offset and length in the
    /// path's text.
    /// </summary>
    Text,

    /// <summary>An integer literal in a JSONPath filter. Its value is in the <c>Number</c> field.</summary>
    Integer,

    /// <summary>A floating-point literal in a JSONPath filter. Its bits are in the <c>Number</c> field.</summary>
    Float,

    /// <summary>A boolean literal in a JSONPath filter. The <c>Number</c> field is 1 for true.</summary>
    Boolean,
    Null,
}

/// <summary>One node in the syntax tree of a compiled JSON path: a path step, a filter condition or an operand of a condition.</summary>
internal struct CompiledJsonPathNode
{
    /// <summary>The index value that marks the end of a linked list of nodes in a compiled JSON path.</summary>
    public const int None = -1;

    public PathNodeKind Kind;

    /// <summary>The index of the next node in the compiled JSON path: the following path step, or the next operand of a union, an OR or an AND.</summary>
    public int Next;
    public int First;
    public int Second;
    public long Number;
}
