using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Geo;

namespace AkkaKv.Commands.Handlers.Geo;

/// <summary>The syntax of a geo search command.</summary>
internal enum GeoSearchSyntax
{
    /// <summary>GEORADIUS: coordinates and radius at fixed argument positions.</summary>
    Radius,

    /// <summary>GEORADIUSBYMEMBER: member and radius at fixed argument positions.</summary>
    RadiusByMember,

    /// <summary>GEOSEARCH: all parameters are given by keywords.</summary>
    Search,

    /// <summary>The syntax of GEOSEARCHSTORE: like GEOSEARCH, with the destination key first.</summary>
    SearchStore,
}

/// <summary>The sort order of geo search results.</summary>
internal enum GeoOrder
{
    None,
    NearestFirst,
    FarthestFirst,
}

/// <summary>The request of GEORADIUS, GEORADIUSBYMEMBER, their read-only forms, GEOSEARCH and GEOSEARCHSTORE.</summary>
internal sealed class GeoSearchRequest
{
    private readonly CommandContext _context;
    private readonly GeoSearchSyntax _form;
    private readonly bool _mayStore;
    private GeoShape _shape;
    private bool _hasCenter;
    private bool _isFromMember;
    private bool _hasShape;

    private GeoSearchRequest(CommandContext context, GeoSearchSyntax form, bool mayStore, KeyValueEntry entry)
    {
        _context = context;
        _form = form;
        _mayStore = mayStore;
        Entry = entry;
    }

    /// <summary>The keyspace entry of the sorted set that the geo command searches. The key may not exist.</summary>
    public KeyValueEntry Entry { get; }

    /// <summary>The area to search.</summary>
    public GeoShape Shape => _shape;

    /// <summary>The argument index of the destination key; 0 if there is none.</summary>
    public int StoreIndex { get; private set; }

    /// <summary>STOREDIST: the destination sorted set gets each match's distance as its score.</summary>
    public bool StoresDistance { get; private set; }

    /// <summary>WITHDIST: the reply includes each match's distance.</summary>
    public bool WithDistance { get; private set; }

    /// <summary>WITHHASH: the reply includes each match's geohash.</summary>
    public bool WithHash { get; private set; }

    /// <summary>WITHCOORD: the reply includes each match's coordinates.</summary>
    public bool WithPoint { get; private set; }

    /// <summary>ANY: the search ends as soon as it has enough results.</summary>
    public bool IsAny { get; private set; }

    /// <summary>The maximum number of matches, from COUNT; 0 for all.</summary>
    public long Count { get; private set; }

    /// <summary>The order of the matches by distance, from ASC or DESC.</summary>
    public GeoOrder Order { get; private set; }

    private bool IsSearch => _form is GeoSearchSyntax.Search or GeoSearchSyntax.SearchStore;

    /// <summary>Parses a geo search command, checking its arguments in the same order as Redis. On failure, writes an error reply and returns null.</summary>
    public static GeoSearchRequest? TryRead(CommandContext context, GeoSearchSyntax form, bool mayStore)
    {
        int source = form == GeoSearchSyntax.SearchStore ? 2 : 1;
        if (!context.TryRead(context.Args[source], DataType.ZSet, out KeyValueEntry entry))
        {
            return null;
        }

        GeoSearchRequest request = new(context, form, mayStore, entry);
        return request.TryReadFixed(out int next) && request.TryReadWords(next) && request.IsConsistent() ? request : null;
    }

    private bool TryReadFixed(out int next)
    {
        next = 2;
        switch (_form)
        {
            case GeoSearchSyntax.Radius:
                next = 6;
                if (!_context.TryReadPoint(2, out GeoPoint center))
                {
                    return false;
                }

                _shape = _shape with { Center = center };
                return _context.TryReadCircle(4, ref _shape);
            case GeoSearchSyntax.RadiusByMember:
                next = 5;

                // If the key does not exist, skip the geo search's member and radius arguments, because the member cannot be looked up. The options are still
                // parsed, because they affect the reply.
                return !Entry.Exists || (TryReadMember(2) && _context.TryReadCircle(3, ref _shape));
            case GeoSearchSyntax.SearchStore:
                StoreIndex = 1;
                next = 3;
                return true;
            default:
                return true;
        }
    }

    private bool TryReadMember(int index)
    {
        if (!GeoPointCommands.TryFind(_context, Entry, index, out GeoPoint center))
        {
            return _context.Refuse("ERR could not decode requested zset member"u8);
        }

        _shape = _shape with { Center = center };
        return true;
    }

    private bool TryReadWords(int first)
    {
        for (int i = first; i < _context.Args.Count;)
        {
            int rest = _context.Args.Count - i - 1;
            int used = ReadFlag(i) ? 1 : ReadStore(i, rest);
            if (used == 0 && rest >= 1 && _context.IsWord(i, "COUNT"u8))
            {
                used = TryReadCount(i + 1) ? 2 : -1;
            }

            if (used == 0 && IsSearch)
            {
                used = ReadShape(i, rest);
            }

            if (used == 0)
            {
                _context.Reply.Error(CommonErrorReplies.Syntax);
            }

            if (used <= 0)
            {
                return false;
            }

            i += used;
        }

        return true;
    }

    private bool ReadFlag(int index)
    {
        WithDistance |= _context.IsWord(index, "WITHDIST"u8);
        WithHash |= _context.IsWord(index, "WITHHASH"u8);
        WithPoint |= _context.IsWord(index, "WITHCOORD"u8);
        IsAny |= _context.IsWord(index, "ANY"u8);
        if (_context.IsWord(index, "ASC"u8) || _context.IsWord(index, "DESC"u8))
        {
            Order = _context.IsWord(index, "ASC"u8) ? GeoOrder.NearestFirst : GeoOrder.FarthestFirst;
            return true;
        }

        return _context.IsWord(index, "WITHDIST"u8) || _context.IsWord(index, "WITHHASH"u8)
            || _context.IsWord(index, "WITHCOORD"u8) || _context.IsWord(index, "ANY"u8);
    }

    /// <summary>Parses STORE or STOREDIST. Returns the number of arguments consumed.</summary>
    private int ReadStore(int index, int rest)
    {
        bool distances = _context.IsWord(index, "STOREDIST"u8);
        if (_form == GeoSearchSyntax.SearchStore && distances)
        {
            StoresDistance = true;
            return 1;
        }

        if (!_mayStore || IsSearch || rest < 1 || !(distances || _context.IsWord(index, "STORE"u8)))
        {
            return 0;
        }

        StoreIndex = index + 1;
        StoresDistance = distances;
        return 2;
    }

    private bool TryReadCount(int index)
    {
        if (!_context.TryReadInteger(index, out long count))
        {
            return false;
        }

        Count = count;
        if (count > 0)
        {
            return true;
        }

        return _context.Refuse("ERR COUNT must be > 0"u8);
    }

    /// <summary>Parses GEOSEARCH's FROM and BY options. Returns the number of arguments consumed, or -1 after writing an error.</summary>
    private int ReadShape(int index, int rest)
    {
        // BYPOLYGON defines both the center and the area, so it cannot be combined with any other kind of FROM or BY option.
        bool isPolygon = _shape.Polygon is not null;
        if (rest >= 2 && (isPolygon || !(_hasCenter || _hasShape)) && _context.IsWord(index, "BYPOLYGON"u8))
        {
            _hasCenter = _hasShape = true;
            return _context.TryReadPolygon(index + 1, ref _shape, out int vertexCount) ? 2 + (vertexCount * 2) : -1;
        }

        if (isPolygon)
        {
            return 0;
        }

        bool isFromPoint = _hasCenter && !_isFromMember;
        if (rest >= 1 && !isFromPoint && _context.IsWord(index, "FROMMEMBER"u8))
        {
            _hasCenter = _isFromMember = true;
            return !Entry.Exists || TryReadMember(index + 1) ? 2 : -1;
        }

        if (rest >= 2 && !_isFromMember && _context.IsWord(index, "FROMLONLAT"u8))
        {
            if (!_context.TryReadPoint(index + 1, out GeoPoint center))
            {
                return -1;
            }

            _shape = _shape with { Center = center };
            _hasCenter = true;
            return 3;
        }

        if (rest >= 2 && !(_hasShape && _shape.IsBox) && _context.IsWord(index, "BYRADIUS"u8))
        {
            _hasShape = true;
            return _context.TryReadCircle(index + 1, ref _shape) ? 3 : -1;
        }

        if (rest >= 3 && !(_hasShape && !_shape.IsBox) && _context.IsWord(index, "BYBOX"u8))
        {
            _hasShape = true;
            return _context.TryReadBox(index + 1, ref _shape) ? 4 : -1;
        }

        return 0;
    }

    private bool IsConsistent()
    {
        string name = System.Text.Encoding.Latin1.GetString(_context.Args[0]);
        string? error = StoreIndex != 0 && (WithDistance || WithHash || WithPoint)
            ? $"ERR {(IsSearch ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")} is not compatible with WITHDIST, WITHHASH and WITHCOORD options"
            : IsSearch && !_hasCenter ? $"ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for {name}"
            : IsSearch && !_hasShape ? $"ERR exactly one of BYRADIUS and BYBOX can be specified for {name}"
            : IsAny && Count == 0 ? "ERR the ANY argument requires COUNT argument"
            : null;
        if (error is not null)
        {
            return _context.Refuse(error);
        }

        if (Count > 0 && Order == GeoOrder.None && !IsAny)
        {
            // With COUNT but neither ASC nor DESC, a geo search returns the nearest matches.
            Order = GeoOrder.NearestFirst;
        }

        return true;
    }
}
