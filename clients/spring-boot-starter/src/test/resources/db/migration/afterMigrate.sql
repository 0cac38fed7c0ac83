UPDATE members SET name = name WHERE false;
