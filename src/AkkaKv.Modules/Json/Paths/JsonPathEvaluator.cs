using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.Json.Paths;

/// <summary>
/// Evaluates paths in documents, as RedisJSON does, within the limits of <see cref="JsonPathLimits"/>. It reuses its buffers, so each thread needs its own.
/// </summary>
public sealed class JsonPathEvaluator
{
    private const int RetainedTermsMax = 1024;

    /// <summary>
    /// A special value for the nesting depth, used while the operand of a JSON path filter is evaluated. It turns off tracking of where in the document the
    /// values are.
    /// </summary>
    private const int InTerm = -1;

    private readonly JsonPathStepBudget _budget = new();
    private readonly FilterComparison _comparison;
    private readonly int[] _location = new int[JsonLimits.DepthMax + 1];

    // A stack of the values of the filter operands that are being compared.
    private readonly List<JsonValue> _terms = [];
    private JsonValue _document;
    private JsonPath _path = new();
    private bool _keepsLocations;

    /// <summary>Creates a JSON path evaluator that has no document yet.</summary>
    public JsonPathEvaluator() => _comparison = new FilterComparison(_budget);

    /// <summary>The values matched by the JSON path that was evaluated last.</summary>
    public JsonMatches Matches { get; } = new();

    /// <summary>Why the last JSON path evaluation was aborted.</summary>
    public JsonPathFailure Failure => _budget.Failure;

    /// <inheritdoc cref="JsonPathStepBudget.StepsSpent"/>
    internal long StepsSpent => _budget.StepsSpent;

    /// <summary>
    /// Starts evaluating a command's JSON paths on its first document. All paths of the command share one work limit, counted in evaluation steps.
    /// </summary>
    /// <param name="document">The root value of the JSON document.</param>
    /// <param name="isLimited">False for paths that another server has accepted, and which must therefore be evaluated whatever they cost.</param>
    /// <param name="stepsBase">The number of JSON path evaluation steps allowed for any document. Larger documents get additional steps.</param>
    public void Begin(JsonValue document, bool isLimited = true, long stepsBase = JsonPathLimits.StepsBase)
    {
        _document = document;
        _budget.Begin(document, isLimited, stepsBase);
        _comparison.Begin();
    }

    /// <summary>
    /// Switches to the next JSON document of the same command. The command's budget of evaluation steps grows by the allowance for the document's size; the
    /// base allowance is not granted again.
    /// </summary>
    public void Continue(JsonValue document)
    {
        _document = document;
        _budget.Continue(document);
    }

    /// <summary>Evaluates <paramref name="path"/> into <see cref="Matches"/>. Returns false and sets <see cref="Failure"/> if a limit is exceeded.</summary>
    public bool TrySelect(JsonPath path, bool withLocations)
    {
        if (path.IsDefinite)
        {
            SelectDefinite(path, withLocations, isParent: false);
            return true;
        }

        Matches.Clear();
        _terms.Clear();
        (_path, _keepsLocations) = (path, withLocations);
        Walk(path.FirstStep, _document, 0);
        return !_budget.HasFailed;
    }

    /// <summary>
    /// For a JSON path that can select at most one value, stores that value's parent and the parent's location in <see cref="Matches"/>, if the parent exists.
    /// </summary>
    public void SelectParent(JsonPath path) => SelectDefinite(path, withLocations: true, isParent: true);

    /// <summary>
    /// Counts the work that a command does on a JSON path's matches against the command's work limit. Returns false and sets <see cref="Failure"/> if the limit
    /// is exceeded.
    /// </summary>
    public bool TrySpend(long steps) => _budget.TrySpend(steps);

    /// <summary>Releases the JSON path evaluator's oversized buffers.</summary>
    public void Trim()
    {
        Matches.Trim();
        if (_terms.Capacity > RetainedTermsMax)
        {
            _terms.Clear();
            _terms.Capacity = RetainedTermsMax;
        }
    }

    /// <summary>
    /// Clamps a JSON path's array index; a negative index counts from the end. Unlike in RFC 9535, an index before the first element means the first.
    /// </summary>
    private static int ClampIndex(int index, int count) => index < 0 ? Math.Max(index + count, 0) : Math.Min(index, count);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryStep(JsonPath path, in CompiledJsonPathNode step, JsonValue value, out int position, out JsonValue child)
    {
        (position, child) = (0, default);
        if (step.Kind == PathNodeKind.Member)
        {
            return value.Kind == JsonKind.Object && value.TryGetMember(path.TextOf(step), out position, out child);
        }

        if (value.Kind != JsonKind.Array)
        {
            return false;
        }

        position = step.First >= 0 ? step.First : ClampIndex(step.First, value.Count);
        child = value.ElementAt(position);
        return child.Exists;
    }

    /// <summary>
    /// Evaluates a JSON path in which each segment is a single name or index. No work limit is needed, because such a path visits at most one value per nesting
    /// level.
    /// </summary>
    private void SelectDefinite(JsonPath path, bool withLocations, bool isParent)
    {
        Matches.Clear();
        CompiledJsonPathNode[] nodes = path.Nodes;
        JsonValue value = _document;
        int depth = 0;
        for (int step = path.FirstStep; step != CompiledJsonPathNode.None && !(isParent && nodes[step].Next == CompiledJsonPathNode.None);
            step = nodes[step].Next)
        {
            if (!TryStep(path, nodes[step], value, out _location[depth++], out value))
            {
                return;
            }
        }

        Matches.Add(value, _location.AsSpan(0, withLocations ? depth : 0));
    }

    /// <summary>Evaluates the rest of the JSON path against <paramref name="value"/>, starting with the path segment at index <paramref name="at"/>.</summary>
    private void Walk(int at, JsonValue value, int depth)
    {
        if (!_budget.TrySpend(1))
        {
            return;
        }

        if (at == CompiledJsonPathNode.None)
        {
            AddMatch(value, depth);
            return;
        }

        // A scalar JSON value has no children, so the rest of the JSON path cannot match anything, even if it starts with a filter.
        if (!value.IsContainer)
        {
            return;
        }

        ref readonly CompiledJsonPathNode step = ref _path.Nodes[at];
        switch (step.Kind)
        {
            case PathNodeKind.Member or PathNodeKind.Element:
                WalkChild(step, step.Next, value, depth);
                break;
            case PathNodeKind.Union:
                for (int choice = step.First; choice != CompiledJsonPathNode.None && !_budget.HasFailed; choice = _path.Nodes[choice].Next)
                {
                    WalkChild(_path.Nodes[choice], step.Next, value, depth);
                }

                break;
            case PathNodeKind.Slice:
                WalkSlice(step, value, depth);
                break;
            case PathNodeKind.Descent:
                Walk(step.Next, value, depth);
                WalkChildren(CompiledJsonPathNode.None, at, value, depth);
                break;
            default:
                WalkChildren(step.Kind == PathNodeKind.Filter ? step.First : CompiledJsonPathNode.None, step.Next, value, depth);
                break;
        }
    }

    private void WalkChild(in CompiledJsonPathNode step, int next, JsonValue value, int depth)
    {
        if (_budget.TrySpendOnSearch(value.Count) && _budget.TrySpend(step.Second / FilterComparison.BytesPerStep)
            && TryStep(_path, step, value, out int position, out JsonValue child))
        {
            Walk(next, child, Enter(depth, position));
        }
    }

    private void WalkSlice(in CompiledJsonPathNode step, JsonValue value, int depth)
    {
        int count = value.Kind == JsonKind.Array ? value.Count : 0;
        int end = _budget.TrySpendOnSearch(count) ? ClampIndex(step.Second, count) : 0;
        JsonChildEnumerator elements = value.GetEnumerator();
        int passed = 0;
        for (long position = ClampIndex(step.First, count); position < end && !_budget.HasFailed; position += step.Number)
        {
            // A small array may be in the packed form, which has no random access. Enumerate it once instead of scanning from the start for each selected
            // element.
            for (; count <= JsonBinaryFormat.PackedMax && passed <= position; passed++)
            {
                elements.MoveNext();
            }

            Walk(step.Next, passed > 0 ? elements.Current.Value : value.ElementAt((int)position), Enter(depth, (int)position));
        }
    }

    private void WalkChildren(int condition, int next, JsonValue value, int depth)
    {
        foreach (JsonChild child in value)
        {
            if (_budget.HasFailed)
            {
                return;
            }

            if (condition == CompiledJsonPathNode.None || Holds(condition, child.Value))
            {
                Walk(next, child.Value, Enter(depth, child.Position));
            }
        }
    }

    private int Enter(int depth, int position)
    {
        if (depth == InTerm)
        {
            return InTerm;
        }

        _location[depth] = position;
        return depth + 1;
    }

    private void AddMatch(JsonValue value, int depth)
    {
        int locationLength = _keepsLocations && depth != InTerm ? depth : 0;
        if (!_budget.HasRoomFor(Matches.Cells + ((_terms.Count + 1L) * JsonPathLimits.MatchCells) + locationLength))
        {
            return;
        }

        if (depth == InTerm)
        {
            _terms.Add(value);
        }
        else
        {
            Matches.Add(value, _location.AsSpan(0, locationLength));
        }
    }

    private bool Holds(int at, JsonValue current)
    {
        ref readonly CompiledJsonPathNode condition = ref _path.Nodes[at];
        if (condition.Kind is PathNodeKind.Or or PathNodeKind.And)
        {
            bool decisive = condition.Kind == PathNodeKind.Or;
            for (int operand = condition.First; operand != CompiledJsonPathNode.None && !_budget.HasFailed; operand = _path.Nodes[operand].Next)
            {
                if (Holds(operand, current) == decisive)
                {
                    return decisive;
                }
            }

            return !decisive;
        }

        int start = _terms.Count;
        int leftCount = Evaluate(condition.First, current);
        bool holds = condition.Kind == PathNodeKind.Exists ? leftCount > 0 : EvaluateComparison(condition, start, leftCount, current);
        _terms.RemoveRange(start, _terms.Count - start);
        return holds;
    }

    /// <summary>
    /// Evaluates a comparison in a JSON path filter. Each operand may have several values, and the comparison holds if it holds for any pair of them; <c>!=</c>
    /// is the negation of <c>==</c>.
    /// </summary>
    private bool EvaluateComparison(in CompiledJsonPathNode condition, int leftStart, int leftCount, JsonValue current)
    {
        bool isNegated = condition.Kind == PathNodeKind.NotEqual;
        int rightStart = _terms.Count;
        int rightCount = leftCount == 0 ? 0 : Evaluate(condition.Second, current);
        for (int left = 0; left < leftCount; left++)
        {
            for (int right = 0; right < rightCount; right++)
            {
                PathNodeKind kind = isNegated ? PathNodeKind.Equal : condition.Kind;
                if (_comparison.Holds(kind, OperandOf(condition.First, leftStart + left), OperandOf(condition.Second, rightStart + right)) || _budget.HasFailed)
                {
                    return !isNegated;
                }
            }
        }

        return isNegated;
    }

    /// <summary>
    /// Evaluates a filter operand and returns its number of values. Values from the document, unlike literals, are pushed onto the operand stack.
    /// </summary>
    private int Evaluate(int at, JsonValue current)
    {
        ref readonly CompiledJsonPathNode term = ref _path.Nodes[at];
        if (term.Kind is not (PathNodeKind.FromCurrent or PathNodeKind.FromRoot))
        {
            return _budget.TrySpend(1) ? 1 : 0;
        }

        int start = _terms.Count;
        Walk(term.First, term.Kind == PathNodeKind.FromRoot ? _document : current, InTerm);
        return _terms.Count - start;
    }

    private FilterOperand OperandOf(int at, int index) =>
        _path.Nodes[at].Kind is PathNodeKind.FromCurrent or PathNodeKind.FromRoot
            ? new FilterOperand(_terms[index])
            : new FilterOperand(_path, _path.Nodes[at]);
}
