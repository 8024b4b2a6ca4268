namespace AkkaKv.Hocon;

/// <summary>
/// Gives every substitution of a document its value: from the document, else from the environment. Then checks that no value
/// contains itself and that no text is joined with an array or object.
/// </summary>
internal sealed class HoconResolver(HoconValue root, IReadOnlyList<HoconSubstitution> substitutions)
{
    /// <summary>The maximum length of a chain of references. A list built with <c>+=</c> adds one reference per element.</summary>
    private const int DepthMax = 500;

    private readonly HashSet<HoconSubstitution> _started = [];
    private readonly HashSet<HoconSubstitution> _unfinished = [];
    private readonly HashSet<HoconValue> _ancestors = [];
    private readonly HashSet<HoconValue> _checked = [];

    public void Resolve()
    {
        foreach (var substitution in substitutions)
        {
            Resolve(substitution);
        }

        if (substitutions.Count == 0)
        {
            return;
        }

        Check(root, null);
        RemoveUndefinedFields(root);
    }

    /// <summary>Removes the fields whose optional substitutions found no value, because such fields do not exist.</summary>
    private static void RemoveUndefinedFields(HoconValue value)
    {
        foreach (var part in value.Values.OfType<HoconObject>())
        {
            foreach (var (key, field) in part.Items.ToArray())
            {
                if (field.IsUndefined)
                {
                    part.Items.Remove(key);
                }
                else
                {
                    RemoveUndefinedFields(field);
                }
            }
        }
    }

    private void Resolve(HoconSubstitution substitution)
    {
        if (!_started.Add(substitution))
        {
            return;
        }

        if (_unfinished.Count == DepthMax)
        {
            throw TooDeep(substitution);
        }

        _unfinished.Add(substitution);
        var path = HoconPath.Split(substitution.Path);
        var value = ResolveSelfReference(substitution, path)
            ?? (substitution.IncludedAt.Count > 0 ? Find(root, [.. substitution.IncludedAt, .. path]) : null)
            ?? (IsSelfReference(substitution, path) ? null : Find(root, path))
            ?? substitution.ResolvedValue;
        foreach (var part in value?.Values.OfType<HoconSubstitution>() ?? [])
        {
            Resolve(part);
        }

        if (value is not null && !substitution.IsOptional && LeadsTo(value, _unfinished.Contains))
        {
            throw RefersToItself(substitution);
        }

        if (value is { IsUndefined: true })
        {
            value = null;
        }

        if (value is null && Environment.GetEnvironmentVariable(string.Join('.', path)) is { } variable)
        {
            value = HoconValue.OfText(variable);
        }

        if (value is null && !substitution.IsOptional)
        {
            throw At(substitution, $"${{{substitution.Path}}} is neither set here nor an environment variable");
        }

        if (value is not null && LeadsTo(value, substitution.Equals))
        {
            throw RefersToItself(substitution);
        }

        // If the resolved value is itself only a substitution, use what that resolves to, so that later reads need not follow a long chain of references.
        while (value is { Prior: null, Values: [HoconSubstitution { ResolvedValue: { } next }] })
        {
            value = next;
        }

        substitution.ResolvedValue = value;
        _unfinished.Remove(substitution);
    }

    /// <summary>
    /// Whether a HOCON value refers, directly or indirectly, to a substitution that satisfies the predicate. Object fields are not followed, because they are
    /// allowed to refer to each other.
    /// </summary>
    private static bool LeadsTo(HoconValue value, Predicate<HoconSubstitution> isIt)
    {
        var seen = new HashSet<HoconValue>();
        var open = new Stack<HoconValue>([value]);
        while (open.TryPop(out var next))
        {
            if (!seen.Add(next))
            {
                continue;
            }

            if (next.Prior is { } prior)
            {
                open.Push(prior);
            }

            foreach (var part in next.Values.OfType<HoconSubstitution>())
            {
                if (isIt(part))
                {
                    return true;
                }

                if (part.ResolvedValue is { } target)
                {
                    open.Push(target);
                }
            }
        }
        return false;
    }

    /// <summary>Resolves a field's reference to itself, which means the field's previous value.</summary>
    private HoconValue? ResolveSelfReference(HoconSubstitution substitution, List<string> path) =>
        IsSelfReference(substitution, path) && substitution.Field!.Prior is { } prior ? Find(prior, path.Skip(substitution.FieldPath!.Count)) : null;

    private static bool IsSelfReference(HoconSubstitution substitution, List<string> path) =>
        substitution.FieldPath is { Count: > 0 } field && path.Count >= field.Count && field.SequenceEqual(path.Take(field.Count));

    private HoconValue? Find(HoconValue start, IEnumerable<string> keys)
    {
        var current = start;
        foreach (var key in keys)
        {
            for (var value = current; value is not null; value = value.Prior)
            {
                foreach (var part in value.Values.OfType<HoconSubstitution>())
                {
                    Resolve(part);
                }
            }

            if (current.GetObject()?.GetKey(key) is not { } next)
            {
                return null;
            }

            current = next;
        }
        return current;
    }

    private void Check(HoconValue value, HoconSubstitution? via)
    {
        if (_checked.Contains(value))
        {
            return;
        }

        if (!_ancestors.Add(value))
        {
            throw RefersToItself(via);
        }

        if (_ancestors.Count > DepthMax)
        {
            throw TooDeep(via);
        }

        foreach (var part in value.Values)
        {
            switch (part)
            {
                case HoconSubstitution { ResolvedValue: { } target } substitution:
                    Check(target, substitution);
                    break;
                case HoconObject fields:
                    foreach (var field in fields.Items.Values)
                    {
                        Check(field, via);
                    }

                    break;
                case HoconArray elements:
                    foreach (var element in elements)
                    {
                        Check(element, via);
                    }

                    break;
            }
        }
        // Also check the value that this HOCON field had before it was redefined. That value applies if the optional substitutions resolved to nothing, and is
        // merged in if the new value is an object.
        if (value is { HasOnlyUndefinedSubstitutions: true, Prior: { } hidden })
        {
            Check(hidden, via ?? First(value));
        }

        var parts = value.GetEffectiveElements().ToList();
        var isObject = AreAll(parts, HoconKind.Object);
        if (isObject && value.Prior is { } below)
        {
            Check(below, via ?? First(value));
        }

        if (parts.Count > 1 && !isObject && !AreAll(parts, HoconKind.Text) && !AreAll(parts, HoconKind.Array))
        {
            throw At(First(value), "texts, arrays and objects cannot be joined with each other");
        }
        _ancestors.Remove(value);
        _checked.Add(value);
    }

    private static HoconSubstitution? First(HoconValue value) => value.Values.OfType<HoconSubstitution>().FirstOrDefault();

    private static HoconException RefersToItself(HoconSubstitution? via) => At(via, $"${{{via?.Path}}} refers to itself");

    private static HoconException TooDeep(HoconSubstitution? via) => At(via, $"more than {DepthMax} values are nested or form a chain of references");

    private static HoconException At(HoconSubstitution? substitution, string problem) =>
        new(substitution is null ? problem + "." : $"Line {substitution.Position.Line}, column {substitution.Position.Column}: {problem}.");

    private static bool AreAll(List<IHoconElement> parts, HoconKind kind) => parts.TrueForAll(part => HoconValue.KindOf(part) == kind);
}
