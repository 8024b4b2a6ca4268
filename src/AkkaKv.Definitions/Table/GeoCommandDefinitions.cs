using static AkkaKv.Definitions.Table.CommandFlags;

namespace AkkaKv.Definitions.Table;

/// <summary>The command table rows of the geospatial commands.</summary>
internal static class GeoCommandDefinitions
{
    public static readonly CommandRow[] Rows =
    [
        new("geoadd", -5, "3.2.0", Write | DenyOom)
        {
            Categories = AclCategories.Geo,
            Keys = [KeySpec.Range("RW update", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Adds members with their positions.",
            Syntax = "key.key [condition(nx!NX|xx!XX)^6.2.0] [change!CH^6.2.0] longitude_latitude_member{longitude.double latitude.double member}+",
            Complexity = "O(log(N))",
        },
        new("geodist", -4, "3.2.0", ReadOnly)
        {
            Categories = AclCategories.Geo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Computes the distance between two members.",
            Syntax = "key.key member1 member2 [unit(m!M|km!KM|ft!FT|mi!MI)]",
            Complexity = "O(log(N))",
        },
        new("geohash", -2, "3.2.0", ReadOnly)
        {
            Categories = AclCategories.Geo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the geohashes of members.",
            Syntax = "key.key member+",
            Complexity = "O(log(N))",
        },
        new("geopos", -2, "3.2.0", ReadOnly)
        {
            Categories = AclCategories.Geo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Tells the positions of members.",
            Syntax = "key.key member+",
            Complexity = "O(N)",
        },
        new("georadius", -6, "3.2.0", Write | DenyOom | MovableKeys)
        {
            Categories = AclCategories.Geo,
            Keys =
            [
                KeySpec.Range("RO access", 1),
                KeySpec.After("OW update", "STORE", 6),
                KeySpec.After("OW update", "STOREDIST", 6),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds members around a position, or stores them.",
            Syntax = "key.key longitude.double latitude.double radius.double unit(m!M|km!KM|ft!FT|mi!MI) [withcoord!WITHCOORD] [withdist!WITHDIST] "
                + "[withhash!WITHHASH] [count{COUNT=count.int [any!ANY^6.2.0]}] [order(asc!ASC|desc!DESC)] [STORE=key.key1] [STOREDIST=key.key2]",
            Complexity = "O(N+log(M))",
            Deprecated = ("6.2.0", "GEOSEARCH, GEOSEARCHSTORE, BYRADIUS"),
        },
        new("georadius_ro", -6, "3.2.10", ReadOnly)
        {
            Categories = AclCategories.Geo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds members around a position.",
            Syntax = "key.key longitude.double latitude.double radius.double unit(m!M|km!KM|ft!FT|mi!MI) [withcoord!WITHCOORD] [withdist!WITHDIST] "
                + "[withhash!WITHHASH] [count{COUNT=count.int [any!ANY^6.2.0]}] [order(asc!ASC|desc!DESC)]",
            Complexity = "O(N+log(M))",
            Deprecated = ("6.2.0", "GEOSEARCH, BYRADIUS"),
        },
        new("georadiusbymember", -5, "3.2.0", Write | DenyOom | MovableKeys)
        {
            Categories = AclCategories.Geo,
            Keys =
            [
                KeySpec.Range("RO access", 1),
                KeySpec.After("OW update", "STORE", 5),
                KeySpec.After("OW update", "STOREDIST", 5),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds members around another member, or stores them.",
            Syntax = "key.key member radius.double unit(m!M|km!KM|ft!FT|mi!MI) [withcoord!WITHCOORD] [withdist!WITHDIST] [withhash!WITHHASH] "
                + "[count{COUNT=count.int [any!ANY]}] [order(asc!ASC|desc!DESC)] [STORE=key.key1] [STOREDIST=key.key2]",
            Complexity = "O(N+log(M))",
            Deprecated = ("6.2.0", "GEOSEARCH, GEOSEARCHSTORE, BYRADIUS, FROMMEMBER"),
        },
        new("georadiusbymember_ro", -5, "3.2.10", ReadOnly)
        {
            Categories = AclCategories.Geo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds members around another member.",
            Syntax = "key.key member radius.double unit(m!M|km!KM|ft!FT|mi!MI) [withcoord!WITHCOORD] [withdist!WITHDIST] [withhash!WITHHASH] "
                + "[count{COUNT=count.int [any!ANY]}] [order(asc!ASC|desc!DESC)]",
            Complexity = "O(N+log(M))",
            Deprecated = ("6.2.0", "GEOSEARCH, BYRADIUS, FROMMEMBER"),
        },
        new("geosearch", -7, "6.2.0", ReadOnly)
        {
            Categories = AclCategories.Geo,
            Keys = [KeySpec.Range("RO access", 1)],
            Routing = RoutingRules.ByKeys,
            Summary = "Finds members inside a circle, box or polygon.",
            Syntax =
                "key.key [from(FROMMEMBER=member|FROMLONLAT=longitude_latitude{longitude.double latitude.double})] by(circle{BYRADIUS=radius.double "
                    + "unit(m!M|km!KM|ft!FT|mi!MI)}|box{BYBOX=width.double height.double unit(m!M|km!KM|ft!FT|mi!MI)}|polygon{BYPOLYGON=num_vertices.int "
                    + "vertices{longitude.double latitude.double}+}^9.0.0) [order(asc!ASC|desc!DESC)] [count{COUNT=count.int [any!ANY]}] [withcoord!WITHCOORD] "
                    + "[withdist!WITHDIST] [withhash!WITHHASH]",
            Complexity = "O(N+log(M))",
        },
        new("geosearchstore", -8, "6.2.0", Write | DenyOom)
        {
            Categories = AclCategories.Geo,
            Keys =
            [
                KeySpec.Range("OW update", 1),
                KeySpec.Range("RO access", 2),
            ],
            Routing = RoutingRules.ByKeys,
            Summary = "Stores the members found inside a circle, box or polygon.",
            Syntax =
                "destination.key source.key1 [from(FROMMEMBER=member|FROMLONLAT=longitude_latitude{longitude.double latitude.double})] "
                    + "by(circle{BYRADIUS=radius.double unit(m!M|km!KM|ft!FT|mi!MI)}|box{BYBOX=width.double height.double "
                    + "unit(m!M|km!KM|ft!FT|mi!MI)}|polygon{BYPOLYGON=num_vertices.int vertices{longitude.double latitude.double}+}^9.0.0) "
                    + "[order(asc!ASC|desc!DESC)] [count{COUNT=count.int [any!ANY]}] [storedist!STOREDIST]",
            Complexity = "O(N+log(M))",
        },
    ];
}
