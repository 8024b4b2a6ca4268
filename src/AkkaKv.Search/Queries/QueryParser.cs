using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>Parses the query of FT.SEARCH and FT.AGGREGATE.</summary>
/// <remarks>
/// The parser returns null for a part of a query that consists only of stop words. Such a part is dropped from the enclosing expression, whereas a
/// <see cref="MatchNothingQueryNode"/> is kept.
/// </remarks>
public sealed class QueryParser
{
    private readonly QueryParserCursor _reader;
    private readonly QueryPrecedence _ranks;
    private readonly TextClauseParser _text;
    private readonly VectorClauseParser _vectors;
    private int _depth;

    private QueryParser(QueryParserCursor reader)
    {
        _reader = reader;
        _ranks = reader.IsDialect1 ? QueryPrecedence.Dialect1 : QueryPrecedence.Dialect2;
        _text = new TextClauseParser(reader);
        _vectors = new VectorClauseParser(reader);
    }

    /// <summary>Parses <paramref name="text"/>, or throws a <see cref="SearchException"/>.</summary>
    public static Query Parse(ReadOnlySpan<byte> text, IndexDefinition index, QueryOptions options) =>
        new QueryParser(new QueryParserCursor(text, index, options)).ReadQuery();

    private Query ReadQuery()
    {
        QueryNode? filter = AcceptStar() ? new MatchAllQueryNode() : _reader.Next.Kind == TokenKind.End ? null : ReadExpression(QueryPrecedence.Lowest, null);
        Query query = !_reader.IsDialect1 && _reader.IsAtArrow('[')
            ? _vectors.ReadNearest(filter ?? new MatchAllQueryNode())
            : new Query(filter ?? new MatchNothingQueryNode(), null);
        if (_reader.Next.Kind == TokenKind.Arrow)
        {
            // Skip the query's misplaced arrow (=>), so that the syntax error points at the token after it.
            _reader.Take();
            throw _reader.SyntaxError();
        }

        _reader.Take(TokenKind.End);
        return query;
    }

    // Consumes a * that matches all documents. It is valid only as the query's whole filter, optionally in any number of parentheses.
    private bool AcceptStar()
    {
        QueryLexer ahead = _reader.Ahead;
        QueryToken token = _reader.Next;
        int open = 0;
        for (; token.Sign == '(' && open < QueryLimits.DepthMax; open++)
        {
            token = ahead.Next();
        }

        if (token.Sign != '*')
        {
            return false;
        }

        for (int i = 0; i <= open; i++)
        {
            _reader.Take();
        }

        for (int i = 0; i < open; i++)
        {
            _reader.Expect(')');
        }

        return true;
    }

    // Parses an expression. fields are the text fields named by an enclosing "@field:"; null if there is none.
    private QueryNode? ReadExpression(int rank, UInt128? fields)
    {
        QueryNode? left = ReadOperand(fields);
        while (_reader.IsAtArrow('{'))
        {
            left = QueryAttributes.Apply(_reader, left, _text, _vectors);
        }

        while (true)
        {
            if (_reader.Next.Sign == '|' && _ranks.Or > rank)
            {
                left = ReadUnion(left, fields);
            }
            else if (_ranks.Of(_reader.Next) > rank)
            {
                left = ReadIntersection(left, rank, fields);
            }
            else
            {
                return left;
            }
        }
    }

    private QueryNode? ReadUnion(QueryNode? first, UInt128? fields)
    {
        List<QueryNode> children = first is OrQueryNode { Weight: 1 } union ? [.. union.Children] : first is null ? [] : [first];
        while (_reader.Accept('|'))
        {
            if (ReadExpression(_ranks.Or, fields) is { } child)
            {
                children.Add(child);
            }
        }

        return children.Count > 1 ? new OrQueryNode(children) : children.FirstOrDefault();
    }

    private QueryNode? ReadIntersection(QueryNode? first, int rank, UInt128? fields)
    {
        List<QueryNode> children = first is AndQueryNode inner && _text.IsPlain(inner) ? [.. inner.Children] : first is null ? [] : [first];
        while (_ranks.Of(_reader.Next) > rank)
        {
            if (ReadExpression(_ranks.And, fields) is { } child)
            {
                children.Add(child);
            }
        }

        return _text.Intersect(children);
    }

    private QueryNode? ReadOperand(UInt128? fields)
    {
        bool isMissing = !_reader.IsDialect1 && _reader.IsAt("ismissing") && _reader.Ahead.Next().Sign == '(';
        if (isMissing || _reader.Next.Kind == TokenKind.Field)
        {
            // In query dialect 2 and later, a clause for a text field ("@field:") may contain only text, not another field clause or ismissing().
            return fields is not null && !_reader.IsDialect1 ? throw _reader.SyntaxError()
                : isMissing ? NonTextClauseParser.ReadMissing(_reader)
                : ReadFieldClause(fields);
        }

        if (_reader.Accept('-'))
        {
            return ReadNested(_ranks.Not, fields) is { } child ? new NotQueryNode(child) : null;
        }

        if (_reader.Accept('~'))
        {
            return ReadNested(_ranks.Optional, fields) is { } child ? new OptionalQueryNode(child) : null;
        }

        if (!_reader.Accept('('))
        {
            return _text.Read(fields);
        }

        QueryNode? group = ReadNested(QueryPrecedence.Lowest, fields);
        _reader.Expect(')');
        return group;
    }

    private QueryNode? ReadNested(int rank, UInt128? fields)
    {
        _reader.CountPart();
        if (++_depth > QueryLimits.DepthMax)
        {
            throw _reader.SyntaxError($"Query is nested more than {QueryLimits.DepthMax} levels deep");
        }

        QueryNode? node = ReadExpression(rank, fields);
        _depth--;
        return node;
    }

    private QueryNode? ReadFieldClause(UInt128? outer)
    {
        QueryToken name = _reader.Take();
        if (_reader.Next.Kind == TokenKind.Comparison)
        {
            return NonTextClauseParser.ReadComparison(_reader, name);
        }

        UInt128? others = null;
        while (_reader.Accept('|'))
        {
            others = (others ?? 0) | _text.MaskOf(_reader.Next.Kind is TokenKind.Word or TokenKind.Number ? _reader.Take() : throw _reader.SyntaxError());
        }

        _reader.Expect(':');
        if (others is null && _reader.Accept('{'))
        {
            return NonTextClauseParser.ReadTags(_reader, name);
        }

        if (others is null && _reader.Accept('['))
        {
            return !_reader.IsDialect1 && _reader.Next.Kind == TokenKind.Word
                ? NonTextClauseParser.ReadShape(_reader, name) ?? _vectors.ReadRange(name)
                : NonTextClauseParser.ReadRange(_reader, name);
        }

        return ReadNested(_ranks.Field, (_text.MaskOf(name) | (others ?? 0)) & (outer ?? UInt128.MaxValue));
    }
}
