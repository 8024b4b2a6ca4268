using System.Text;
using AkkaKv.Search.Aggregation.Reducers;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Expressions;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Aggregation.Planning;

/// <summary>
/// Assigns columns to the properties of an FT.AGGREGATE request, and splits its clauses into stages. A field is loaded just before its first use, regardless of
/// where LOAD appears, so nothing unnecessary is loaded for rows that a filter or a limit drops.
/// </summary>
internal sealed class PipelineBuilder(IndexDefinition definition, IReadOnlyDictionary<string, byte[]> parameters, bool repliesAsRedis8)
{
    private const string ScoreName = "__score";
    private const int SortedRowsDefault = 10;
    private const int ColumnsMax = 4096;

    private readonly List<PipelineStage> _stages = [];
    private readonly List<PipelineRowOperation> _steps = [];
    private readonly OrderedDictionary<string, int> _columns = [];
    private readonly SortedDictionary<int, DocumentLoadStep> _deferredLoads = [];
    private readonly HashSet<int> _used = [];

    // The columns that clauses can use by a name, but that the reply has only if LOAD names them.
    private readonly Dictionary<string, int> _unlisted = [];
    private readonly Dictionary<int, LoadFieldStep> _implicitLoads = [];
    private LoadAllFieldsStep? _all;
    private int _allPosition;
    private int _width = AggregationPipeline.FirstColumn;
    private int _stagesBeforeGroups;
    private bool _isGrouped;

    private bool HasWholeHash => _all is not null && definition.On == DocumentType.Hash;

    public AggregationPipeline Build(Query query, bool addsScores, IEnumerable<PipelineClause> clauses)
    {
        IReadOnlyList<string> distances = QueryMatcher.DistanceNamesOf(query);
        foreach (string name in addsScores ? [.. distances, ScoreName] : distances)
        {
            Define(name);
        }

        if (query.Nearest is { } nearest)
        {
            EndStage(new SortStageTerminator([], 0, nearest.Count, IsNearest: true));
        }

        return Complete(clauses, distances.Count, addsScores);
    }

    /// <summary>Builds the pipeline of FT.HYBRID. Without LOAD its rows have the key and the score, and without LIMIT there are ten.</summary>
    /// <param name="fusion">The end of the first stage.</param>
    /// <param name="scoreNames">The names that YIELD_SCORE_AS gives to the text score, the vector's similarity and the combined score; or nulls.</param>
    /// <param name="clauses">The clauses after the fusion.</param>
    public AggregationPipeline BuildAfterFusion(PipelineStageTerminator fusion, string?[] scoreNames, List<PipelineClause> clauses)
    {
        bool loads = clauses.Exists(clause => clause is LoadClause or LoadAllClause);
        if (!loads)
        {
            Use(DocumentFieldLocation.KeyName);
        }

        foreach (string? name in (string?[])[.. scoreNames[..^1], scoreNames[^1] ?? (loads ? null : ScoreName)])
        {
            if (name is not null && !_columns.TryAdd(name, _width))
            {
                throw new SearchException($"Property `{name}` specified more than once");
            }

            _width++;
        }

        _unlisted[ScoreName] = _width - 1;
        EndStage(fusion);
        bool isLimited = clauses.FindLast(clause => clause is SortClause or GroupClause) is SortClause;
        return Complete(isLimited ? clauses : [.. clauses, new SortClause { Count = SortedRowsDefault }], distances: 0, hasScore: false);
    }

    private AggregationPipeline Complete(IEnumerable<PipelineClause> clauses, int distances, bool hasScore)
    {
        foreach (PipelineClause clause in clauses)
        {
            Add(clause);
        }

        if (_steps.Count > 0 || _stages is not [.., { End: SortStageTerminator }])
        {
            EndStage(new SortStageTerminator([], 0, null));
        }

        SettleWidth();
        PipelineOutput[] outputs = GetOutputs();
        DocumentLoadStep[] late = [.. _deferredLoads.Values.Where(load => _used.Contains(load.Column))];
        return new AggregationPipeline([.. _stages], late, outputs, distances, hasScore);
    }

    private void Add(PipelineClause clause)
    {
        switch (clause)
        {
            case LoadClause or LoadAllClause when _isGrouped:
                throw new SearchException("LOAD cannot be applied after projectors or reducers");
            case LoadClause load when _unlisted.TryGetValue(load.Path, out int unlisted):
                _columns[load.Name] = unlisted;
                break;
            case LoadClause load when !_columns.TryGetValue(load.Name, out int column) || _implicitLoads.ContainsKey(column):
                DefineLoad(load.Name, new DocumentFieldLocation(definition, load.Path), isImplicit: false);
                break;
            case LoadAllClause when _all is null:
                _allPosition = _columns.Count;
                _all = new LoadAllFieldsStep(_width++, []);
                _deferredLoads.Add(_all.Column, _all);
                break;
            case ApplyClause apply:
                AggregateRowExpression expression = Parse(apply.Expression);
                _steps.Add(new ApplyStep(Define(apply.Name), expression));
                break;
            case FilterClause filter:
                _steps.Add(new FilterStep(Parse(filter.Expression)));
                break;
            case SortClause sort:
                SortColumn[] keys = [.. (sort.Keys ?? []).Select(key =>
                    new SortColumn(Use(key.Property, $"Property `{key.Property}` not loaded nor in schema"), key.IsDescending))];
                EndStage(new SortStageTerminator(keys, sort.Offset, sort.Count ?? (repliesAsRedis8 && keys.Length == 0 ? null : SortedRowsDefault)));
                break;
            case GroupClause group:
                AddGroups(group);
                break;
        }
    }

    private void AddGroups(GroupClause group)
    {
        int[] columns = [.. group.Properties.Select(name => Use(name, $"No such property `{name}`"))];
        EndStage(new GroupByStageTerminator(columns, [.. group.Reducers.Select(reducer => ReducerParser.Parse(reducer.Function, reducer.Arguments, Use))]));
        SettleWidth();
        _columns.Clear();
        _unlisted.Clear();
        (_isGrouped, _all, _width) = (true, null, AggregationPipeline.FirstColumn);
        foreach (string name in group.Properties.Concat(group.Reducers.Select(reducer => reducer.Name)))
        {
            if (_columns.ContainsKey(name))
            {
                throw new SearchException($"Property `{name}` specified more than once");
            }

            Define(name);
        }
    }

    private AggregateRowExpression Parse(string expression) =>
        ExpressionParser.Parse(expression, Use, parameters, repliesAsRedis8 ? ExpressionRules.Redis8 : ExpressionRules.RedisStack);

    private int Use(string name) => Use(name, null);

    private int Use(string name, string? error)
    {
        if (!_columns.TryGetValue(name, out int column) && !_unlisted.TryGetValue(name, out column))
        {
            column = !_isGrouped && new DocumentFieldLocation(definition, name) is var source && (source.Field is not null || source.IsKey || HasWholeHash)
                ? DefineLoad(name, source, isImplicit: true)
                : throw new SearchException(error ?? $"Property `{name}` not loaded nor in pipeline");
        }

        if (_stages.Count == 0 && _deferredLoads.Remove(column, out DocumentLoadStep? load))
        {
            _steps.Add(load);
        }
        else if (!_isGrouped)
        {
            _used.Add(column);
        }

        return column;
    }

    /// <summary>
    /// Assigns a new row column to an FT.AGGREGATE property. A property that is redefined also gets a new column, but keeps its position in the reply.
    /// </summary>
    private int Define(string name) =>
        _columns[name] = _width < ColumnsMax ? _width++ : throw new SearchException($"A row has more than {ColumnsMax} properties");

    private int DefineLoad(string name, DocumentFieldLocation source, bool isImplicit)
    {
        if (source.IsKey)
        {
            return _columns[name] = AggregationPipeline.KeyColumn;
        }

        var load = new LoadFieldStep(Define(name), source, isImplicit && !HasWholeHash && source.Field is { IsSortable: true });
        _deferredLoads.Add(load.Column, load);
        if (isImplicit)
        {
            _implicitLoads.Add(load.Column, load);
        }

        return load.Column;
    }

    private void EndStage(PipelineStageTerminator end)
    {
        _stages.Add(new PipelineStage([.. _steps], end, Width: 0));
        _steps.Clear();
    }

    /// <summary>
    /// Sets the row width (number of columns) of all FT.AGGREGATE stages up to a GROUPBY. Those stages share their columns, so the width is known only after
    /// the last stage has been built.
    /// </summary>
    private void SettleWidth()
    {
        for (; _stagesBeforeGroups < _stages.Count; _stagesBeforeGroups++)
        {
            _stages[_stagesBeforeGroups] = _stages[_stagesBeforeGroups] with { Width = _width };
        }
    }

    private PipelineOutput[] GetOutputs()
    {
        List<PipelineOutput> outputs = [];
        int beforeAll = 0;
        foreach ((int position, (string name, int column)) in _columns.Index())
        {
            // A hash field that was loaded only because a clause uses it gets no output column of its own if LOAD * already returns it.
            if (!HasWholeHash || _implicitLoads.GetValueOrDefault(column) is not { } load || (load.Source.Field?.Identifier ?? name) != name)
            {
                outputs.Add(new PipelineOutput(Encoding.Latin1.GetBytes(name), column));
                _all?.Excluded.Add(name);
                beforeAll += position < _allPosition ? 1 : 0;
            }
        }

        if (_all is not null)
        {
            outputs.Insert(beforeAll, new PipelineOutput(null, _all.Column));
        }

        if (!_isGrouped)
        {
            _used.UnionWith(outputs.Select(output => output.Column));
        }

        return [.. outputs];
    }
}
